using System.Buffers;
using System.Collections.Immutable;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.NodeAgent.Membership.Core;

/// <summary>Binary form of what a node says of itself. On the wire: append-only, never renumber.</summary>
internal static class MemberCodec
{
    public static void Write(IBufferWriter<byte> writer, NodeMeta meta)
    {
        var member = meta.Member;
        writer.Node(member.Id);
        writer.ShortText(member.Name);
        writer.ShortText(member.Zone);
        writer.ShortText(meta.ClusterId);
        writer.Number(member.Capacity.CpuMillicores);
        writer.Number(member.Capacity.MemoryBytes);
        writer.Number(member.Capacity.DiskBytesPerSecond);
        writer.Number(member.Capacity.NetworkBytesPerSecond);
        writer.ShortText(member.Addresses.Host);
        writer.Number(member.Addresses.ClientPort);
        writer.Number(member.Addresses.PeerPort);
        writer.Number(member.Addresses.GossipPort);
        writer.Number(member.Addresses.AdminPort);
    }

    public static NodeMeta ReadMeta(ref WireReader reader)
    {
        var id = reader.Node();
        var name = reader.ShortText(NameLimits.MaxNameBytes);
        var zone = reader.ShortText(NameLimits.MaxNameBytes);
        var cluster = reader.ShortText(NameLimits.MaxNameBytes);
        var capacity = new NodeCapacity(
            (int)reader.Number(0, int.MaxValue), reader.Number(0, long.MaxValue), reader.Number(0, long.MaxValue), reader.Number(0, long.MaxValue));
        var host = reader.ShortText(NameLimits.MaxHostBytes);
        if (host.Length == 0)
        {
            reader.Fail();
        }

        var addresses = new NodeAddresses(host, Port(ref reader), Port(ref reader), Port(ref reader), Port(ref reader));
        return new NodeMeta(new Member(id, name, zone, capacity, addresses), cluster);
    }

    public static void Write(IBufferWriter<byte> writer, NodeGossip gossip)
    {
        writer.Varint(gossip.Epoch);
        writer.U64(gossip.MapDigest);
        writer.Figure(gossip.Use.CpuMillicores);
        writer.Number(gossip.Use.MemoryBytes);
        writer.Figure(gossip.Use.DiskBytesPerSecond);
        writer.Figure(gossip.Use.NetworkBytesPerSecond);
        writer.Node(gossip.MetaLeader);
        writer.Varint(gossip.MetaTerm);
        writer.Number(gossip.Leads.Length);
        foreach (var led in gossip.Leads)
        {
            writer.Varint((ulong)led.Shard.Value);
            writer.Varint(led.Term);
            writer.Number(led.PredictedMillicores);
        }

        writer.Number(gossip.Migrations.Length);
        foreach (var migration in gossip.Migrations)
        {
            writer.Varint(migration.Id);
            writer.U8((byte)migration.Phase);
            writer.Number(migration.CopiedBytes);
        }

        writer.Number(gossip.Hottest.Length);
        foreach (var heat in gossip.Hottest)
        {
            writer.Varint((ulong)heat.Segment.Value);
            writer.Number(heat.Millicores);
        }
    }

    public static NodeGossip ReadGossip(ref WireReader reader)
    {
        var epoch = reader.Varint();
        var digest = reader.U64();
        var use = new NodeUse(
            reader.Number(0, long.MaxValue), reader.Number(0, long.MaxValue), reader.Number(0, long.MaxValue), reader.Number(0, long.MaxValue));
        var metaLeader = reader.OptionalNode();
        var metaTerm = reader.Varint();
        var leads = ImmutableArray.CreateBuilder<LedShard>();
        for (var count = reader.Number(0, NodeGossip.MaxShards); count > 0 && !reader.Failed; count--)
        {
            leads.Add(new LedShard(new ShardId((ushort)reader.Number(1, ushort.MaxValue)), reader.Varint(), (int)reader.Number(0, int.MaxValue)));
        }

        var migrations = ImmutableArray.CreateBuilder<MigrationGossip>();
        for (var count = reader.Number(0, NodeGossip.MaxMigrations); count > 0 && !reader.Failed; count--)
        {
            migrations.Add(new MigrationGossip(reader.Varint(), (MigrationPhase)reader.U8(), reader.Number(0, long.MaxValue)));
        }

        var hottest = ImmutableArray.CreateBuilder<SegmentHeat>();
        for (var count = reader.Number(0, NodeGossip.MaxHottest); count > 0 && !reader.Failed; count--)
        {
            hottest.Add(new SegmentHeat(new SegmentId((ushort)reader.Number(0, ushort.MaxValue)), (int)reader.Number(0, int.MaxValue)));
        }

        return new NodeGossip
        {
            Epoch = epoch,
            MapDigest = digest,
            Use = use,
            MetaLeader = metaLeader,
            MetaTerm = metaTerm,
            Leads = leads.ToImmutable(),
            Migrations = migrations.ToImmutable(),
            Hottest = hottest.ToImmutable(),
        };
    }

    private static int Port(ref WireReader reader) => (int)reader.Number(1, 65535);
}
