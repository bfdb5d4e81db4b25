using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.NodeAgent.Membership;
using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.Shared.Security;
using ShardConsole.Shared.Startup;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Membership;

/// <summary>The first start of a node with a join token, against a member's answers over a real connection.</summary>
public sealed class KeyRequestTests : IDisposable
{
    private const string Key = "the key of this cluster";
    private readonly string folder = Directory.CreateTempSubdirectory("join-").FullName;
    private readonly TcpListener port = new(IPAddress.Loopback, 0);
    private readonly SaidLog<KeyGiver> log = new();
    private readonly GossipCounters counters = new();

    public KeyRequestTests() => port.Start();

    public void Dispose()
    {
        port.Dispose();
        Directory.Delete(folder, recursive: true);
    }

    [Fact]
    public async Task The_key_is_kept_for_this_user_alone_and_the_token_is_not_needed_again()
    {
        var options = Options(Token(Key));
        var serving = ServeAsync(TimeProvider.System);
        Assert.Contains("with join token 0000000000000000 and stored it", await KeyRequest.MaybeAsync(options, TimeProvider.System), StringComparison.Ordinal);
        await serving;

        Assert.Equal(Key, ClusterKey.Load(options).Text);
        Assert.Equal(["cluster.key"], Directory.GetFiles(folder).Select(Path.GetFileName));
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(options.ClusterKeyPath));
        }

        Assert.Contains("127.0.0.1 fetched the cluster key with join token 0000000000000000", Assert.Single(log.Sentences), StringComparison.Ordinal);

        // Nobody listens any more.
        port.Stop();
        Assert.EndsWith("already holds a cluster key.", await KeyRequest.MaybeAsync(options, TimeProvider.System), StringComparison.Ordinal);
        Assert.Contains("belongs to a different cluster", await KeyRequest.MaybeAsync(Options(Token("the key of another one")), TimeProvider.System), StringComparison.Ordinal);
        Assert.Empty(new NodeOptions { Data = folder, Seeds = options.Seeds }.Problems());
    }

    [Fact]
    public async Task A_token_that_has_expired_is_refused_with_both_clocks_and_nothing_is_kept()
    {
        var late = new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddHours(2));
        var serving = ServeAsync(late);
        var refused = await Assert.ThrowsAsync<StartupException>(() => KeyRequest.MaybeAsync(Options(Token(Key)), TimeProvider.System));
        await serving;

        Assert.Contains("the token expired at", refused.Message, StringComparison.Ordinal);
        Assert.Contains($"its clock: {late.GetUtcNow():u}; this machine's: ", refused.Message, StringComparison.Ordinal);
        Assert.StartsWith("from 127.0.0.1: its join token 0000000000000000 expired at", counters.Refused, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(folder));
    }

    [Fact]
    public async Task A_token_of_another_cluster_is_refused()
    {
        var serving = ServeAsync(TimeProvider.System);
        var refused = await Assert.ThrowsAsync<StartupException>(() => KeyRequest.MaybeAsync(Options(Token("the key of another one")), TimeProvider.System));
        await serving;

        Assert.Contains($"{port.LocalEndpoint} reports that the token was not issued by its cluster.", refused.Message, StringComparison.Ordinal);
        Assert.Equal("from 127.0.0.1: its join token 0000000000000000 was not issued by this cluster", counters.Refused);
    }

    [Fact]
    public async Task Each_seed_that_does_not_help_is_named_with_its_reason()
    {
        var options = Options(Token(Key));
        options.Seeds.Add("127.0.0.1:1");
        var hangingUp = port.AcceptSocketAsync();
        var asking = KeyRequest.MaybeAsync(options, TimeProvider.System);
        (await hangingUp).Dispose();
        var refused = await Assert.ThrowsAsync<StartupException>(() => asking);

        Assert.Contains($"{port.LocalEndpoint} ", refused.Message, StringComparison.Ordinal);
        Assert.Contains("127.0.0.1:1 cannot be reached", refused.Message, StringComparison.Ordinal);
    }

    private static string Token(string key) =>
        JoinToken.Issue(Encoding.UTF8.GetBytes(key), new byte[JoinToken.IdBytes], TimeProvider.System.GetUtcNow().AddHours(1)).Text;

    private NodeOptions Options(string token) => new() { Data = folder, JoinToken = token, Seeds = [$"{port.LocalEndpoint}"] };

    private async Task ServeAsync(TimeProvider time)
    {
        using var socket = await port.AcceptSocketAsync();
        var greeting = new byte[JoinExchange.GreetingBytes];
        Assert.True(await GossipNet.FillAsync(socket, greeting, default));
        Assert.Equal(JoinExchange.Greeting, greeting);
        await new KeyGiver(Encoding.UTF8.GetBytes(Key), counters, time, log).ServeAsync(socket, "127.0.0.1", default);
    }
}
