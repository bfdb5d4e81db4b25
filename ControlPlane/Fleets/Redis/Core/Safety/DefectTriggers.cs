using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;

/// <summary>Finds the triggers of the rows of <see cref="EngineDefects"/> that refuse a move.</summary>
internal static class DefectTriggers
{
    public static IEnumerable<Trigger> Msetex(PairCase pair)
    {
        if (pair.From.Now!.Info.HasRun("msetex"))
        {
            yield return new Trigger(pair.From, "Clients have run MSETEX");
        }
    }

    public static IEnumerable<Trigger> MsetexAndScripts(PairCase pair)
    {
        var info = pair.From.Now!.Info;
        if (info.HasRun("msetex") && CommandCatalog.Scripts.Any(info.HasRun))
        {
            yield return new Trigger(pair.From, "Clients have run scripts and MSETEX");
        }
    }

    public static IEnumerable<Trigger> ReplicatedDatabases(PairCase pair)
    {
        var user = new[] { pair.From, pair.To }.FirstOrDefault(server => server.Now!.Info.HasOtherDatabases);
        if (user is not null && !pair.Target.Replicas.IsEmpty)
        {
            yield return new Trigger(pair.To, $"It has a replica, {user.Name} has keys outside database 0");
        }
    }

    // Without --allow-eviction, the check of the target's memory refuses the move.
    public static IEnumerable<Trigger> FullTarget(PairCase pair)
    {
        if (pair.Policy.EvictionShare > 0 && !pair.Target.Replicas.IsEmpty && EngineDefects.IsFullCache(pair.To.Now!.Info))
        {
            yield return new Trigger(pair.To, "It is a full cache with a replica");
        }
    }

    // INFO has this field only while the setting is in force, so the check needs no CONFIG GET.
    public static IEnumerable<Trigger> MinReplicas(PairCase pair)
    {
        if (pair.To.Now!.Info.Has("min_slaves_good_slaves"))
        {
            yield return new Trigger(pair.To, "It has min-replicas-to-write", pair.To.Run("CONFIG SET min-replicas-to-write 0"));
        }
    }

    // The source is checked too, because it crashes when it has to forward a command that it lacks.
    public static IEnumerable<Trigger> MissingCommands(PairCase pair)
    {
        var source = pair.From.Now!.Info;
        foreach (var server in Answered(pair.Target.Servers.Append(pair.From)))
        {
            var missing = (server.Now!.Setup.Readiness?.MissingCommands ?? [])
                .Where(command => source.HasRun(command) || CommandCatalog.OfCopy(source).Contains(command)).ToList();
            if (missing.Count > 0)
            {
                yield return new Trigger(server, $"It lacks {string.Join(", ", missing.Take(3)).ToUpperInvariant()}");
            }
        }
    }

    public static IEnumerable<Trigger> PlainAof(PairCase pair)
    {
        foreach (var server in Answered(pair.Target.Servers).Where(server => server.Now!.Info["aof_enabled"] == "1"))
        {
            if (server.Now!.Setup.HasAofPreamble == false)
            {
                yield return new Trigger(server, "Its aof-use-rdb-preamble is off", server.Run("CONFIG SET aof-use-rdb-preamble yes"));
            }
            else if (server.Now.Setup.HasAofPreamble is null)
            {
                yield return Unchecked(server, pair, "aof-use-rdb-preamble");
            }
        }
    }

    public static IEnumerable<Trigger> SwappingReplicas(PairCase pair) => Answered(pair.Target.Replicas)
        .Where(replica => replica.Now!.Setup.SwapsDatabaseOnSync)
        .Select(replica => new Trigger(replica, "It loads with swapdb", replica.Run("CONFIG SET repl-diskless-load disabled")));

    public static IEnumerable<Trigger> LongJobList(PairCase pair) =>
        from server in new[] { pair.From, pair.To }
        let ended = server.Now!.Jobs.Count(job => !job.IsLive)
        where ended >= EngineDefects.MostEndedJobs
        select new Trigger(server, $"It lists {ended} ended migrations", server.Run("CONFIG SET cluster-slot-migration-log-max-len 10"));

    // Valkey 9.0 does not show idle I/O threads in INFO.
    public static IEnumerable<Trigger> IoThreads(PairCase pair)
    {
        var (setup, info) = (pair.From.Now!.Setup, pair.From.Now.Info);
        if (pair.Policy.AllowIoThreads || setup.Dialect != MigrationDialect.Export)
        {
            yield break;
        }

        if (setup.IoThreads > 1 || (setup.IoThreads is null && info.HasIoThreads))
        {
            yield return new Trigger(pair.From, "I/O threads are on", pair.From.Run("CONFIG SET io-threads 1"));
        }
        else if (setup.IoThreads is null && !info.Has("used_active_time_main_thread"))
        {
            yield return Unchecked(pair.From, pair, "io-threads");
        }
    }

    private static IEnumerable<Server> Answered(IEnumerable<Server> servers) => servers.Where(server => server.Now is not null);

    private static Trigger Unchecked(Server server, PairCase pair, string setting) =>
        new(server, $"Its {setting} cannot be checked without CONFIG GET", server.Run($"ACL SETUSER {pair.Policy.User} '+config|get'"));
}
