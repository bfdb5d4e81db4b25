using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Sharding.Health;
using ShardConsole.ControlPlane.Sharding.Incidents;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Fleets;

/// <summary>Conditions that a client can provoke on a real server of any engine. The others have recorded scenarios.</summary>
[Trait("Tier", "Slow")]
public abstract class ConditionContract(FleetHost host)
{
    private const int Keys = 6000, Pipeline = 100;

    private IEnumerable<Condition> Conditions => host.Services.GetRequiredService<HealthMonitor>().Conditions;

    private FleetNode Server
    {
        get
        {
            Assert.SkipWhen(host.Missing is not null, host.Missing ?? "");
            return host.Fleet.State.Nodes[0];
        }
    }

    [Fact]
    public async Task A_server_that_refuses_writes_for_memory_is_full_until_its_limit_is_raised()
    {
        using var client = await FilledAsync();

        await client.ExecuteAsync("CONFIG", "SET", "maxmemory", "100000");
        await Eventually.TrueAsync("the server is full and answers OOM", async () =>
        {
            await WriteAsync(client, 0);
            return Holds("memory-full") && Holds("memory-errors");
        });
        Assert.Equal(100_000, Server.Member.Capacity.MemoryBytes);

        await client.ExecuteAsync("CONFIG", "SET", "maxmemory", "0");
        await Eventually.TrueAsync("both have cleared", () => Task.FromResult(!Holds("memory-full") && !Holds("memory-errors")));
    }

    [Fact]
    public async Task A_server_that_is_busy_with_KEYS_has_that_as_its_first_cause()
    {
        using var client = await FilledAsync();

        var filled = TimeProvider.System.GetUtcNow();
        await Eventually.TrueAsync("KEYS is the first cause, and counts among the commands", async () =>
        {
            for (var call = 0; call < 200; call++)
            {
                await client.ExecuteAsync("KEYS", "*session*");
            }

            var isCounted = host.Services.GetRequiredService<ClientHistory>().Of(Server.Id)
                .Any(sample => sample.From > filled && sample.Figures.CommandsPerSecond > 0);
            return isCounted && host.Services.GetRequiredService<TermsSource>().Current.Explain(Server.Member.Name)
                is { Causes: [{ Kind: CauseKind.Keyless, Command: "keys" }, ..] };
        });
    }

    [Fact]
    public async Task A_flush_is_lost_data_until_it_is_acknowledged()
    {
        using var client = await FilledAsync();
        var incidents = host.Services.GetRequiredService<IncidentMonitor>();
        var counted = (await host.UntilAsync("the keys are counted", state => state.Nodes[0].Vitals?.Keys > Keys / 5)).Nodes[0].Vitals!.At;
        await host.UntilAsync("the count has stood for some polls", state => state.Nodes[0].Vitals?.At > counted.AddSeconds(5));

        await client.ExecuteAsync("FLUSHALL");

        var loss = await Eventually.ValueAsync(
            "an incident opens", () => Task.FromResult(incidents.Open?.FirstOrDefault(incident => incident.Kind == "data-lost")));
        Assert.True((await incidents.AcknowledgeAsync(loss.Id, "contract", "intended", default)).Done);
        await Eventually.TrueAsync("it has ended", () => Task.FromResult(incidents.Open!.All(incident => incident.Id != loss.Id)));
    }

    [Fact]
    public async Task A_frozen_server_is_down_and_a_frozen_cluster_is_unreachable()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no SIGSTOP.");
        var (first, processes) = (Server.Member.Name, new List<int>());
        foreach (var node in host.Fleet.State.Nodes)
        {
            using var client = await RespConnection.OpenAsync(node.Member.Addresses.ClientPort);
            processes.Add(int.Parse((await client.ExecuteAsync("INFO", "server")).Text!.Split("process_id:")[1].Split('\r')[0], null));
        }

        try
        {
            await SignalAsync("STOP", processes[..1]);
            await UntilAsync($"{first} is down", () => Holds("server-down"));
            await SignalAsync("STOP", processes);
            await UntilAsync("the cluster is unreachable", () => Holds("cluster-unreachable"));
        }
        finally
        {
            await SignalAsync("CONT", processes);
        }

        await UntilAsync(
            "all has cleared", () => Conditions.All(c => c.Group != CauseGroup.Availability || c.Rule == ConditionTable.Stalls));
    }

    [Fact]
    public async Task A_stall_of_unknown_cause_is_reported_without_a_key()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no SIGSTOP.");
        using var client = await RespConnection.OpenAsync(Server.Member.Addresses.ClientPort);
        List<int> process = [int.Parse((await client.ExecuteAsync("INFO", "server")).Text!.Split("process_id:")[1].Split('\r')[0], null)];
        var clients = host.Services.GetRequiredService<ClientHistory>();
        Task ProbedAsync(DateTimeOffset since) => UntilAsync(
            "the server is probed", () => clients.Of(Server.Id).Any(sample => sample.From > since && sample.Figures.RoundTripMs > 0));

        // On a starved machine, the control plane may take a stall for its own.
        var stall = await Eventually.ValueAsync("the stall is reported", async () =>
        {
            await ProbedAsync(TimeProvider.System.GetUtcNow());
            try
            {
                await SignalAsync("STOP", process);
                await UntilAsync("the server is down", () => Holds("server-down"));
            }
            finally
            {
                await SignalAsync("CONT", process);
            }

            await ProbedAsync(TimeProvider.System.GetUtcNow());
            return Conditions.FirstOrDefault(condition => condition.Rule == ConditionTable.Stalls);
        });

        Assert.StartsWith(IncidentText.UnknownCause, stall.Cause, StringComparison.Ordinal);
    }

    private static Task UntilAsync(string what, Func<bool> isTrue) => Eventually.TrueAsync(what, () => Task.FromResult(isTrue()));

    private static async Task SignalAsync(string signal, List<int> processes)
    {
        using var kill = System.Diagnostics.Process.Start("sh", ["-c", $"kill -{signal} {string.Join(' ', processes)}"]);
        await kill.WaitForExitAsync();
    }

    // The keys of other servers get MOVED.
    private static async Task WriteAsync(RespConnection client, int first)
    {
        var keys = Enumerable.Range(first, Pipeline).Select(number => $"user:{number}");
        await client.SendAsync(string.Concat(keys.Select(key => RespConnection.Encode("SET", key, new string('v', 200)))));
        for (var reply = 0; reply < Pipeline; reply++)
        {
            await client.ReceiveAsync();
        }
    }

    private async Task<RespConnection> FilledAsync()
    {
        var client = await RespConnection.OpenAsync(Server.Member.Addresses.ClientPort);
        await host.UntilAsync("the preferred leaders lead", state =>
            state.Map.Shards.All(shard => state.ClaimedLeaderOf(shard.Id) == shard.PreferredLeader));
        for (var first = 0; first < Keys; first += Pipeline)
        {
            await WriteAsync(client, first);
        }

        return client;
    }

    private bool Holds(string kind) =>
        Conditions.Any(c => c.Rule.Kind == kind && (c.Subject.Length == 0 || c.Subject == Server.Member.Name));
}

[Collection<FleetContractCollection>]
public sealed class AgentConditionTests(AgentFleetHost host) : ConditionContract(host), IClassFixture<AgentFleetHost>;

[Collection<FleetContractCollection>]
public sealed class ValkeyConditionTests(ValkeyFleetHost host) : ConditionContract(host), IClassFixture<ValkeyFleetHost>;

[Collection<FleetContractCollection>]
public sealed class RedisConditionTests(RedisFleetHost host) : ConditionContract(host), IClassFixture<RedisFleetHost>;
