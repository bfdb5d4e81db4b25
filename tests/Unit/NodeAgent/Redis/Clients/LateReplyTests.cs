using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Redis.Clients;

/// <summary>A connection with a command, BLOCK, that replies when the test says so or the client is gone.</summary>
public sealed class LateReplyTests : OneNodeScript
{
    private readonly Blocker blocker = new();

    [Fact]
    public async Task Earlier_replies_go_out_and_later_commands_wait()
    {
        await using var client = ConnectWithBlocker();
        await client.SendAsync("ECHO a\r\nBLOCK\r\nECHO b\r\n");
        await client.ExpectAsync("$1\r\na\r\n");
        await client.SendAsync("ECHO c\r\n");

        blocker.Reply.SetResult("+done\r\n"u8.ToArray());

        await client.ExpectAsync("+done\r\n$1\r\nb\r\n$1\r\nc\r\n");
    }

    [Fact]
    public async Task A_blocked_command_learns_that_its_client_has_left()
    {
        await using var client = ConnectWithBlocker();
        await client.SendAsync("BLOCK\r\n");

        client.EndSending();

        await client.Running.WaitAsync(Patience.Limit);
        Assert.Equal("+gone\r\n", await client.ReadToEndAsync());
    }

    private TestClient ConnectWithBlocker()
    {
        var table = new CommandTable([blocker, new ShardConsole.NodeAgent.Redis.Commands.Server.ConnectionCommands()]);
        var facts = new NodeFacts("127.0.0.1", 7001, "/data", 0, new string('a', 40));
        return new TestClient(new ClientServices(View, Load, table, new ClientProtocolOptions(), facts, Clock, new Random(1)), 1 << 20);
    }

    private sealed class Blocker : ICommandFamily
    {
        public TaskCompletionSource<byte[]> Reply { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public IEnumerable<CommandSpec> Commands =>
        [
            new()
            {
                Name = "block", Arity = 1, Group = "generic", Since = "", Summary = "", Flags = CommandFlags.Blocking,
                Late = (_, _, _, gone) =>
                {
                    gone.Register(() => Reply.TrySetResult("+gone\r\n"u8.ToArray()));
                    return Reply.Task;
                },
            },
        ];
    }
}
