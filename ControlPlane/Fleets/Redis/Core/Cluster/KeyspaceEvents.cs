namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>Compares values of notify-keyspace-events, whose flag A depends on the engine and its version.</summary>
internal static class KeyspaceEvents
{
    private const string ClassesOfAllEngines = "g$lshzxetd";

    /// <summary>Without one of these, no event is published.</summary>
    private const string Channels = "KESTIV";

    /// <summary>Not part of A, yet older servers leave them out of a value that has A.</summary>
    private const string HiddenByAll = "noc";

    /// <summary>Whether the target publishes every event that the source is known to publish.</summary>
    public static bool AreKept(string sourceFlags, ServerInfo source, string targetFlags, ServerInfo target)
    {
        if (!sourceFlags.Any(Channels.Contains))
        {
            return true;
        }

        var missing = Expand(sourceFlags, source).Except(Expand(targetFlags, target));
        if (HasAll(sourceFlags) && HasAll(targetFlags))
        {
            // No value of the target could show these, so a refusal would have no remedy.
            missing = missing.Except(ClassesOfAll(source));
            missing = MayHide(target, source) ? missing.Except(HiddenByAll) : missing;
        }

        return !missing.Any();
    }

    private static bool HasAll(string flags) => flags.Contains('A', StringComparison.Ordinal);

    private static string Expand(string flags, ServerInfo server) => flags.Replace("A", ClassesOfAll(server), StringComparison.Ordinal);

    private static string ClassesOfAll(ServerInfo server)
    {
        if (server.IsValkey)
        {
            return server.Release >= new Version(9, 2) ? ClassesOfAllEngines + "p" : ClassesOfAllEngines;
        }

        if (server.Release >= new Version(8, 12))
        {
            return ClassesOfAllEngines + "ab";
        }

        return server.Release >= new Version(8, 8) ? ClassesOfAllEngines + "a" : ClassesOfAllEngines;
    }

    // Some patch releases of older versions show them too. A target of the source's own version shows what the source does.
    private static bool MayHide(ServerInfo target, ServerInfo source) =>
        target.Version != source.Version && target.Release < (target.IsValkey ? new Version(9, 2) : new Version(8, 12));
}
