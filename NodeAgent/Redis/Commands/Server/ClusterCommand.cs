using System.Globalization;
using System.Text;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Commands.Server;

/// <summary>CLUSTER: SLOTS, SHARDS, NODES, INFO, MYID, MYSHARDID, REPLICAS, KEYSLOT, LINKS and the rows of <see cref="ClusterSlotRows"/>.</summary>
internal sealed class ClusterCommand : ICommandFamily
{
    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        new()
        {
            Name = "cluster", Arity = -2, Since = "3.0.0", Summary = "A container for Redis Cluster commands.", Group = "cluster",
            Subcommands =
            [
                Row("slots", 2, "3.0.0", "Returns the mapping of cluster slots to nodes.", Slots),
                Row("shards", 2, "7.0.0", "Returns the mapping of cluster slots to shards.", Shards),
                Row("nodes", 2, "3.0.0", "Returns the cluster configuration for a node.", Nodes),
                Row("info", 2, "3.0.0", "Returns information about the state of a node.", Info),
                Row("myid", 2, "3.0.0", "Returns the ID of a node.", (c, _, r) => r.Bulk(c.Services.View.Self.ToRedisId())),
                Row("keyslot", 3, "3.0.0", "Returns the hash slot for a key.", (_, a, r) => r.Integer(Slot.Of(a[2]))),
                Row("links", 2, "7.0.0", "Returns a list of all TCP links to and from peer nodes.", Links),

                // Each node is announced as a shard of its own.
                Row("myshardid", 2, "7.2.0", "Returns the shard ID of a node.", (c, _, r) => r.Bulk(c.Services.View.Self.ToRedisId())),
                Row("replicas", 3, "5.0.0", "Lists the replica nodes of a master node.", Replicas, CommandFlags.Admin),
                Row("slaves", 3, "3.0.0", "Lists the replica nodes of a master node.", Replicas, CommandFlags.Admin),
                .. ClusterSlotRows.Rows,
                Help.Row("cluster", "cluster", "5.0.0",
                    "COUNTKEYSINSLOT <slot>", "    Return the number of keys in <slot>.",
                    "GETKEYSINSLOT <slot> <count>", "    Return key names stored by current node in a slot.",
                    "INFO", "    Return information about the cluster.",
                    "KEYSLOT <key>", "    Return the hash slot for <key>.",
                    "MYID", "    Return the node id.",
                    "MYSHARDID", "    Return the node's shard id.",
                    "REPLICAS <node-id>", "    Return the replicas of <node-id>. Every node is a master, so there are none.",
                    "NODES", "    Return cluster configuration seen by node. Output format:", "    <id> <ip:port@bus-port[,hostname]> <flags> <master> <pings> <pongs> <epoch> <link> <slot> ...",
                    "SLOTS", "    Return information about slots range mappings. Each range is made of:", "    start, end, master and replicas IP addresses, ports and ids",
                    "SHARDS", "    Return information about slot range mappings and the nodes associated with them.",
                    "SLOT-STATS SLOTSRANGE <start> <end>|ORDERBY <metric> [LIMIT <count>] [ASC|DESC]", "    Return statistics of slots that this node leads.",
                    "LINKS", "    Return information about all network links between this node and its peers."),
            ],
        },
    ];

    private static CommandSpec Row(
        string name, int arity, string since, string summary, Action<ClientContext, CommandArgs, RespWriter> answer, CommandFlags flags = 0) => new()
    {
        Name = "cluster|" + name, Arity = arity, Since = since, Summary = summary, Group = "cluster", Flags = flags | CommandFlags.Stale,
        Node = (client, args, reply) =>
        {
            answer(client, args, reply);
            return NodeVerdict.Replied;
        },
    };

    private static void Slots(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var topology = ClusterTopology.Of(client.Services.View);
        reply.Array(topology.Ranges.Length);
        foreach (var (range, leader) in topology.Ranges)
        {
            var member = topology.Nodes.First(n => n.Member.Id == leader).Member;
            reply.Array(3);
            reply.Integer(range.Start);
            reply.Integer(range.End);
            reply.Array(4);
            reply.Bulk(member.Addresses.Host);
            reply.Integer(member.Addresses.ClientPort);
            reply.Bulk(member.Id.ToRedisId());
            reply.Map(0);
        }
    }

    private static void Replicas(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var id = NodeRow.Word(args[2]);
        if (client.Services.View.Members.Keys.Any(node => node.ToRedisId() == id))
        {
            reply.Array(0);
            return;
        }

        reply.Error($"ERR Unknown node {id}");
    }

    private static void Shards(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var topology = ClusterTopology.Of(client.Services.View);
        reply.Array(topology.Nodes.Length);
        foreach (var master in topology.Nodes)
        {
            reply.Map(2);
            reply.Bulk("slots"u8);
            reply.Array(master.Ranges.Length * 2);
            foreach (var range in master.Ranges)
            {
                reply.Integer(range.Start);
                reply.Integer(range.End);
            }

            reply.Bulk("nodes"u8);
            reply.Array(1);
            WriteShardNode(master, reply);
        }
    }

    private static void WriteShardNode(AnnouncedNode node, RespWriter reply)
    {
        reply.Map(7);
        reply.Bulk("id"u8);
        reply.Bulk(node.Member.Id.ToRedisId());
        reply.Bulk("port"u8);
        reply.Integer(node.Member.Addresses.ClientPort);
        reply.Bulk("ip"u8);
        reply.Bulk(node.Member.Addresses.Host);
        reply.Bulk("endpoint"u8);
        reply.Bulk(node.Member.Addresses.Host);
        reply.Bulk("role"u8);
        reply.Bulk("master"u8);
        reply.Bulk("replication-offset"u8);
        reply.Integer(0);
        reply.Bulk("health"u8);
        reply.Bulk(node.IsAlive ? "online"u8 : "fail"u8);
    }

    private static void Nodes(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var view = client.Services.View;
        var topology = ClusterTopology.Of(view);
        var nowMs = client.Services.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        var text = new StringBuilder();
        foreach (var node in topology.Nodes)
        {
            var isSelf = node.Member.Id == view.Self;
            var address = node.Member.Addresses;
            text.Append(CultureInfo.InvariantCulture, $"{node.Member.Id.ToRedisId()} {address.Host}:{address.ClientPort}@{address.PeerPort} ");
            text.Append(isSelf ? "myself," : "").Append(node.IsAlive ? "master -" : "master,fail -");
            text.Append(CultureInfo.InvariantCulture, $" 0 {(isSelf || !node.IsAlive ? 0 : nowMs)} {topology.Epoch} {(node.IsAlive ? "connected" : "disconnected")}");
            foreach (var range in node.Ranges)
            {
                text.Append(' ').Append(range.Start).Append(range.End > range.Start ? $"-{range.End}" : "");
            }

            text.Append('\n');
        }

        reply.Verbatim("txt", text.ToString());
    }

    private static void Info(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var view = client.Services.View;
        var topology = ClusterTopology.Of(view);
        var map = view.Map;
        var served = map.Shards.Where(s => LedShards.IsServed(view, s.Id)).Select(s => s.Id).ToHashSet();
        var assigned = map.SegmentCount * map.SlotsPerSegment;
        var failed = map.Owners.Count(o => !served.Contains(o)) * map.SlotsPerSegment;
        var (sent, received) = client.Services.Stats.CountGossip();
        var ok = assigned == Slot.Count && failed == 0;
        reply.Verbatim("txt", string.Create(CultureInfo.InvariantCulture,
            $"cluster_state:{(ok ? "ok" : "fail")}\r\ncluster_slots_assigned:{assigned}\r\ncluster_slots_ok:{assigned - failed}\r\ncluster_slots_pfail:0\r\ncluster_slots_fail:{failed}\r\n"
            + $"cluster_known_nodes:{topology.Nodes.Length}\r\ncluster_size:{topology.Nodes.Count(n => n.Ranges.Length > 0)}\r\n"
            + $"cluster_current_epoch:{view.MetaTerm}\r\ncluster_my_epoch:{topology.Epoch}\r\ncluster_stats_messages_sent:{sent}\r\ncluster_stats_messages_received:{received}\r\ntotal_cluster_links_buffer_limit_exceeded:0\r\n"));
    }

    private static void Links(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var links = client.Services.View.Links;
        reply.Array(links.Count);
        foreach (var (node, bufferBytes, connectedSinceMs) in links)
        {
            reply.Map(6);
            reply.Bulk("direction"u8);
            reply.Bulk("to"u8);
            reply.Bulk("node"u8);
            reply.Bulk(node.ToRedisId());
            reply.Bulk("create-time"u8);
            reply.Integer(connectedSinceMs);
            reply.Bulk("events"u8);
            reply.Bulk(bufferBytes > 0 ? "rw"u8 : "r"u8);
            reply.Bulk("send-buffer-allocated"u8);
            reply.Integer(bufferBytes);
            reply.Bulk("send-buffer-used"u8);
            reply.Integer(bufferBytes);
        }
    }
}
