using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Redis.Clients;
using ShardConsole.Unit.NodeAgent.Redis.Routing;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Transactions;

internal static class Pipelines
{
    /// <summary>Sends inline commands and returns their replies, both with | between the lines. It must not end inside MULTI.</summary>
    public static async Task<string> PipeAsync(this TestClient client, string commands) =>
        (await client.CallAsync(commands.Replace("|", "\r\n", StringComparison.Ordinal)))
            .TrimEnd().Replace("\r\n", "|", StringComparison.Ordinal);
}

internal static class Elsewhere
{
    /// <summary>A node of three that has no replica of the segment of key "a".</summary>
    /// <param name="moved">The redirect for that key.</param>
    public static FakeNodeView View(int segment, out string moved)
    {
        var view = new FakeNodeView(nodes: 3, segmentCount: 64);
        var leader = view.Leaders[view.Map.OwnerOf(new SegmentId((ushort)segment))];
        view.Self = view.Members.Keys.First(node => node != leader);
        moved = Replies.Moved(Slot.Of("a"u8), view.Members[leader].Addresses);
        return view;
    }
}
