using System.Globalization;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Api;
using ShardConsole.ControlPlane.Api.Webhooks;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Fleets.Agents;
using ShardConsole.ControlPlane.Fleets.Demo;
using ShardConsole.ControlPlane.Fleets.LocalCluster;
using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.WhatIf;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>All options of the control plane, read and checked.</summary>
internal sealed record HostSettings(
    ControlPlaneOptions ControlPlane, LocalClusterOptions LocalCluster, FleetOptions Fleet, IntakeOptions Intake, HistoryOptions History, JobsOptions Jobs,
    ImportOptions Import, DemoOptions Demo, ForecastOptions Forecasting, ScoringOptions Scoring, PlanningOptions Planning,
    SecurityOptions Security, SimulatedOptions Simulated, ApprovalOptions Approval, RolloutOptions Rollout, ApiOptions Api, WhatIfOptions WhatIf, PatternOptions Patterns,
    WebhookOptions Webhooks)
{
    /// <summary>Options of a Valkey or Redis Cluster.</summary>
    public RedisOptions Redis { get; init; } = new();

    /// <summary>Options of capacity advice and scaling.</summary>
    public ScalingOptions Scaling { get; init; } = new();

    /// <summary>Options of single sign-on.</summary>
    public OidcOptions Oidc { get; init; } = new();

    /// <summary>Where the state is, if not in the data folder.</summary>
    public DatabaseOptions Database { get; init; } = new();

    /// <summary>No threshold is configured, so it follows from the cluster.</summary>
    public bool DerivesThreshold { get; init; }

    /// <summary>Whether the nodes are ShardConsole's own.</summary>
    public bool HasAgents => !Fleet.IsSimulated && !Fleet.IsRedis;

    /// <summary>Adds environment and flags over appsettings.json, and what follows from them under it.</summary>
    public static void AddConfiguration(IConfigurationManager configuration, IReadOnlyDictionary<string, string?> flags)
    {
        configuration.AddEnvironmentVariables(OwnVariables.Prefix);
        configuration.AddInMemoryCollection(flags);
        var control = Bind<ControlPlaneOptions>(configuration, ControlPlaneOptions.Section);
        var jobs = Bind<JobsOptions>(configuration, JobsOptions.Section);
        var derived = Derived(control, jobs, Bind<FleetOptions>(configuration, FleetOptions.Section));
        var local = Bind<LocalClusterOptions>(configuration, LocalClusterOptions.Section);
        derived.TryAdd("LocalCluster:NodeCpuMillicores", Text(local.DefaultNodeCpu(MachineLimits.Current)));
        if (Bind<FleetOptions>(configuration, FleetOptions.Section).IsRedis)
        {
            DeriveForRedis(derived, control, configuration);
        }

        ((IConfigurationBuilder)configuration).Sources.Insert(0, new Microsoft.Extensions.Configuration.Memory.MemoryConfigurationSource
        {
            InitialData = derived,
        });
    }

    /// <summary>The configuration for a command that builds no host.</summary>
    /// <exception cref="StartupException">appsettings.json is malformed, or a setting is unknown.</exception>
    public static ConfigurationManager Load(IReadOnlyDictionary<string, string?> flags)
    {
        UnknownSettings.Check();
        var configuration = new ConfigurationManager();
        configuration.AddJsonFile(Path.Combine(AppContext.BaseDirectory, SettingsFile.Name), optional: true);
        AddConfiguration(configuration, flags);
        return configuration;
    }

    /// <summary>Reads all options.</summary>
    /// <exception cref="StartupException">Some are wrong; all problems are named.</exception>
    public static HostSettings Read(IConfiguration configuration)
    {
        var settings = new HostSettings(
            Bind<ControlPlaneOptions>(configuration, ControlPlaneOptions.Section), Bind<LocalClusterOptions>(configuration, LocalClusterOptions.Section),
            Bind<FleetOptions>(configuration, FleetOptions.Section), Bind<IntakeOptions>(configuration, IntakeOptions.Section),
            Bind<HistoryOptions>(configuration, HistoryOptions.Section), Bind<JobsOptions>(configuration, JobsOptions.Section),
            Bind<ImportOptions>(configuration, ImportOptions.Section), Bind<DemoOptions>(configuration, DemoOptions.Section),
            Bind<ForecastOptions>(configuration, "Forecasting"), Bind<ScoringOptions>(configuration, "Scoring"), Bind<PlanningOptions>(configuration, "Planning"),
            Bind<SecurityOptions>(configuration, SecurityOptions.Section), Bind<SimulatedOptions>(configuration, SimulatedOptions.Section), Bind<ApprovalOptions>(configuration, ApprovalOptions.Section),
            Bind<RolloutOptions>(configuration, RolloutOptions.Section), Bind<ApiOptions>(configuration, ApiOptions.Section),
            Bind<WhatIfOptions>(configuration, WhatIfOptions.Section), Bind<PatternOptions>(configuration, PatternOptions.Section),
            Bind<WebhookOptions>(configuration, WebhookOptions.Section))
        {
            Redis = Bind<RedisOptions>(configuration, RedisOptions.Section),
            Scaling = Bind<ScalingOptions>(configuration, ScalingOptions.Section),
            Oidc = Bind<OidcOptions>(configuration, OidcOptions.Section),
            Database = Bind<DatabaseOptions>(configuration, DatabaseOptions.Section),
            DerivesThreshold = configuration["Scoring:ThresholdMillicores"] is null,
        };
        if (settings is { ControlPlane.Demo: true, HasAgents: true })
        {
            (settings.LocalCluster.Segments, settings.Intake.CountsRequestsOnly) = (DemoOptions.Segments, true);
            settings.Demo.Password = Environment.GetEnvironmentVariable(OwnVariables.ClientPassword) ?? configuration["Node:Password"];
        }

        settings.Scaling.HasOwnServers = settings is { ControlPlane.Demo: true, Fleet.IsRedis: true };
        (settings.Redis.AllowsScaling, settings.Redis.HasOwner) = (settings.Scaling.ChangesMembers, settings.Scaling is { Allow: true, HasOwner: true });
        settings.LocalCluster.Insecure = settings.Security.Insecure;
        settings.Redis.NoKeyNames = settings.Intake.NoKeyNames;
        settings.Intake.HasNominalCapacities = settings.ControlPlane.Demo;
        var problems = settings.Problems().ToList();
        return problems.Count == 0 ? settings : throw new StartupException(string.Join(' ', problems));
    }

    /// <summary>The cluster key: the local cluster's, or that of the file that is named. Other fleets have none, so that nobody can report for it.</summary>
    public static ClusterKey ReadKey(HostSettings settings, DataFolder folder) =>
        !settings.HasAgents ? new ClusterKey(Convert.ToHexString(System.Security.Cryptography.RandomNumberGenerator.GetBytes(32)))
        : settings.Fleet.ClusterKeyFile.Length > 0 ? ClusterKey.Read(settings.Fleet.ClusterKeyFile)
        : ClusterKey.Read(folder, hasLocalNodes: settings.LocalCluster.Nodes > 0);

    /// <summary>Defaults that follow from other options: they give way to everything that was said. Demo and game day have folders of their own, so that neither meets the other's history, nor one's own data.</summary>
    private static Dictionary<string, string?> Derived(ControlPlaneOptions control, JobsOptions jobs, FleetOptions fleet)
    {
        var minutes = Prediction.Forecasts.ForecastSchedule.IntervalMinutes(jobs, Math.Max(1, control.ClockFactor));
        var derived = new Dictionary<string, string?>
        {
            // A forecast is old after two turns and the time that one takes.
            ["Scoring:ForecastMaxAgeMinutes"] = Text(Math.Max(15, (2 * minutes) + (10 * control.ClockFactor / 60))),
        };
        if (control.Demo)
        {
            derived["ControlPlane:Data"] = Path.Combine(control.Data, "demo");
            derived["Intake:LiveSeconds"] = "5";
        }

        if (control.Demo && !fleet.IsRedis)
        {
            derived["LocalCluster:NodeCpuMillicores"] = Text(DemoOptions.NodeMillicores);
        }

        if (fleet.IsSimulated)
        {
            derived["ControlPlane:Data"] = Path.Combine(control.Data, "game-day");
        }

        return derived;
    }

    // A server is one shard on one core, and is polled less often than our nodes report.
    private static void DeriveForRedis(Dictionary<string, string?> derived, ControlPlaneOptions control, IConfiguration configuration)
    {
        var redis = Bind<RedisOptions>(configuration, RedisOptions.Section);
        var cpu = configuration["Redis:NodeCpuMillicores"] is null && configuration["LocalCluster:NodeCpuMillicores"] is not null
            ? Bind<LocalClusterOptions>(configuration, LocalClusterOptions.Section).NodeCpuMillicores : redis.NodeCpuMillicores;
        derived["Redis:NodeCpuMillicores"] = Text(cpu);
        derived["ControlPlane:Data"] = Path.Combine(control.Data, control.Demo ? "demo-redis" : "redis");
        derived["Redis:AllowMoves"] = $"{Bind<ScalingOptions>(configuration, ScalingOptions.Section).ChangesMembers}";
        derived["Fleet:AliveSeconds"] = Text(Math.Clamp(5 + (2 * redis.PollMs / 1000.0), 5, 600));
        if (control.Demo)
        {
            derived["Redis:NodeCpuMillicores"] = Text(DemoOptions.ValkeyNodeMillicores);
            (derived["Redis:AllowMoves"], derived["Redis:PollMs"]) = ("true", "1000");
            (derived["Scaling:Allow"], derived["Scaling:ScaleIn"], derived["Scaling:MaxPrimaries"]) = ("true", "true", "6");
            (derived["Demo:BaseMillicores"], derived["Demo:BandMillicores"]) = ("45", "130");
        }
    }

    private static string Text(double value) => value.ToString(CultureInfo.InvariantCulture);

    internal static T Bind<T>(IConfiguration configuration, string section)
        where T : new()
    {
        try
        {
            return configuration.GetSection(section).Get<T>() ?? new T();
        }
        catch (InvalidOperationException e)
        {
            throw new StartupException($"{e.Message} Use a value of the same form as that key's default, and a point in decimal numbers.");
        }
    }

    private IEnumerable<string> Problems() =>
    [
        .. OptionRanges.Problems(this), .. ControlPlane.Problems(), .. LocalCluster.Problems(), .. Fleet.Problems(),
        .. Oidc.Problems(Security), .. Forecasting.Problems(), .. Security.Problems(), .. Simulated.Problems(), .. Api.Problems(),
        .. WhatIf.Problems(), .. Webhooks.Problems(), .. Scaling.Problems(), .. Reachable(),
    ];

    private IEnumerable<string> Reachable()
    {
        if (!Fleet.IsRedis && (Redis.Seeds.Length > 0 || Redis.AllowMoves))
        {
            yield return "--redis and --allow-moves need --fleet redis.";
        }

        if (Fleet.IsRedis)
        {
            if (ControlPlane.Demo == Redis.Seeds.Trim(',', ' ').Length > 0)
            {
                yield return ControlPlane.Demo
                    ? "--demo writes keys and moves slots, so it starts a cluster of its own. Leave out either --demo or --redis."
                    : "--fleet redis needs --redis HOST:PORT with the address of a node, or --demo.";
            }

            if (Fleet.Seeds.Any())
            {
                yield return "--seed-admin is for ShardConsole's own nodes. Name the nodes of a Valkey or Redis Cluster with --redis.";
            }
        }
        else if (Fleet.IsSimulated)
        {
            if (ControlPlane.Demo || Fleet.Seeds.Any())
            {
                yield return "--fleet simulated cannot be combined with --demo or --seed-admin: it generates its own load and has no real nodes.";
            }
        }
        else if (LocalCluster.Nodes == 0 && !Fleet.Seeds.Any())
        {
            yield return "--local-nodes 0 needs --seed-admin with the admin address host:port of a node.";
        }

        if (Scaling.HasOwner && (!Fleet.IsRedis || Redis.AllowMoves))
        {
            yield return "--resize-command needs --fleet redis, and leaves the slots to the cluster's owner. Leave out --allow-moves and --demo.";
        }

        if (Scaling.ChangesMembers && (Fleet.IsSimulated || (Fleet.IsRedis && !Redis.AllowMoves)))
        {
            yield return "--allow-scaling needs real servers and moves. Leave out --fleet simulated and Redis:AllowMoves=false.";
        }

        if (Fleet.NodeCa.Length > 0 && (Fleet.IsSimulated || LocalCluster.Nodes > 0))
        {
            yield return "--node-ca needs --seed-admin and --local-nodes 0: local nodes do not use TLS.";
        }
    }
}
