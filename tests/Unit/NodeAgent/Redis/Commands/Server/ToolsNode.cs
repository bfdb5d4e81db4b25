using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.Unit.NodeAgent.Redis.Clients;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Server;

/// <summary>One node with several clients.</summary>
public abstract class ToolsNode : OneNodeScript
{
    private ClientServices? services;

    private protected ClientServices Services => services ??= TestClient.NewServices(View, new ClientProtocolOptions(), Clock, Load);

    private protected TestClient Join() => new(Services, 1 << 24);

    /// <summary>Sends a write whose commit takes that long, and waits for its reply.</summary>
    private protected async Task WriteAsync(TestClient client, string command, int commitMs, string reply = "+OK\r\n")
    {
        var kept = Keep(Replica.Kept.Count + 1);
        await client.SendAsync(command + "\r\n");
        await kept;
        Clock.Advance(TimeSpan.FromMilliseconds(commitMs));
        Replica.Keeps = false;
        Replica.Apply(Replica.Kept[^1]);
        await client.ExpectAsync(reply);
        await client.RestAsync();
    }

    /// <summary>A reply without its lengths, as one line.</summary>
    private protected static string Words(string reply) =>
        string.Join(' ', reply.Split("\r\n").Where(line => line is not ("" or ['*' or '$', ..])));
}
