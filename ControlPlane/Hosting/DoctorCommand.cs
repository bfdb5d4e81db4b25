using System.CommandLine;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Api.Configuration;
using ShardConsole.ControlPlane.Cli;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>"doctor": checks every node of a Valkey or Redis Cluster and prints the lines that mend it. It changes nothing.</summary>
internal static class DoctorCommand
{
    public static Command Create()
    {
        var command = new Command(
            "doctor", "Checks a Valkey or Redis Cluster for watching and for moves. Exit code 0: ready; 1: something is missing.");
        var options = RunOptions.ForRedis(command);
        var database = new DatabaseFlags(command, "Also check this PostgreSQL database: connection, rights and schema");
        var config = new Option<string?>("--config") { Description = "A file as for \"apply\", whose section \"servers\" states limits" };
        var watch = new Option<bool>("--watch") { Description = "Judge for watching alone, and print the ACL line for that" };
        command.Options.Add(config);
        command.Options.Add(watch);
        command.SetAction((parsed, cancellation) => RunAsync(
            options.Given(parsed), database.Find(parsed), parsed.GetValue(config) is { } file ? ConfigurationWatcher.ServersOf(file) : [],
            parsed.GetValue(watch), Console.Out, cancellation));
        return command;
    }

    private static async Task<int> RunAsync(
        IReadOnlyDictionary<string, string?> flags, PostgresDatabase? database, IReadOnlyList<ServerRule> stated, bool onlyWatches,
        TextWriter output, CancellationToken cancellation)
    {
        var hasPooler = false;
        if (database is not null)
        {
            var schema = database.Check() ? "is current" : "will be created or migrated at the next start";
            hasPooler = database.HasTransactionPooler();
            await output.WriteLineAsync(hasPooler ? PostgresDatabase.PoolerProblem : $"The {database.Name} is ready. Its schema {schema}.");
        }

        using var configuration = HostSettings.Load(flags);
        var options = HostSettings.Bind<RedisOptions>(configuration, RedisOptions.Section);
        options.AllowsScaling = HostSettings.Bind<ScalingOptions>(configuration, ScalingOptions.Section).ChangesMembers;
        var timeout = TimeSpan.FromMilliseconds(HostSettings.Bind<FleetOptions>(configuration, FleetOptions.Section).TimeoutMs);
        var access = new RedisAccess(options, timeout, TimeProvider.System);
        if (access.Seeds.Count == 0)
        {
            return database is null ? throw new StartupException("doctor needs --redis HOST:PORT with the address of a node.")
                : hasPooler ? 1 : 0;
        }

        using var client = new ClusterClient(access, TimeProvider.System);
        await client.CheckSeedsAsync([], "", cancellation);
        var topology = await client.SurveyAsync([], PollDepth.Jobs | PollDepth.Rights, cancellation)
            ?? throw new StartupException(client.Problem);
        var nodes = ClusterDoctor.Diagnose(topology.With(stated, []), options.PolicyFor(access.User), new HashSet<SlotSet>());
        if (onlyWatches)
        {
            nodes = ClusterDoctor.ForWatching(topology.With(stated, []), access.User);
            foreach (var info in topology.Servers.Select(server => server.Now?.Info).OfType<ServerInfo>().DistinctBy(WatchRights.LineFor))
            {
                var version = $"{(info.IsValkey ? "Valkey" : "Redis")} {info.Release}";
                await output.WriteLineAsync($"For the configuration file or the aclfile of every {version} server:");
                await output.WriteLineAsync($"    {WatchRights.LineFor(info)}");
            }
        }

        var shared = SharedFinding.Of(nodes);
        var repeated = shared.SelectMany(s => Lines(s.Finding).Prepend($"On {s.Nodes.Count} nodes ({string.Join(", ", s.Nodes)})"));
        foreach (var line in nodes.SelectMany(node => Lines(node, shared)).Concat(repeated))
        {
            await output.WriteLineAsync(string.Concat(line.Select(c => char.IsControl(c) ? ' ' : c)));
        }

        var faulty = nodes.Count(n => n.Findings.Any(f => f.Level != FindingLevel.Note));
        var mendable = nodes.Count(n => n.Findings.Any(f => f is { Level: not FindingLevel.Note, NeedsUpgrade: false }));
        await output.WriteLineAsync(faulty == 0 ? $"All {nodes.Count} nodes are ready."
            : mendable == 0 ? $"All {nodes.Count} nodes can be watched as they are. Only an upgrade brings their load per slot."
            : $"{mendable} of {nodes.Count} nodes need attention.");
        return (onlyWatches ? mendable : faulty) == 0 && !hasPooler ? 0 : 1;
    }

    private static IEnumerable<string> Lines(Finding finding) =>
        (finding.Fix?.Split('\n') ?? []).Select(fix => $"    {fix}").Prepend($"  {Label(finding.Level)}: {finding.Problem}");

    private static IEnumerable<string> Lines(NodeDiagnosis node, IReadOnlyList<SharedFinding> shared) => SharedFinding.Own(node, shared)
        .SelectMany(Lines)
        .Prepend($"{node.Node} ({node.Role}, {(node.Version.Length > 0 ? node.Version : "no response")})"
            + (node.Findings.Count == 0 ? ": ok" : SharedFinding.Own(node, shared).Any() ? "" : ": see below"));

    private static string Label(FindingLevel level) => level switch
    {
        FindingLevel.Clients => "clients",
        FindingLevel.Watching => "watching",
        FindingLevel.Moves => "moves",
        FindingLevel.Risk => "risk",
        _ => "note",
    };
}
