using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;

internal enum ServerEngine
{
    Valkey,
    Redis,
}

/// <summary>A row of <see cref="EngineDefects.All"/>.</summary>
/// <param name="Effect">What the engine does wrong, as a predicate: "loses …".</param>
/// <param name="FixedIn">The first release of each series that has the fix, ascending. Later series have it too.</param>
internal abstract record EngineDefect(ServerEngine Engine, string Effect, IReadOnlyList<Version> FixedIn)
{
    /// <summary>A server whose version is unknown, such as a development build, has every defect of its engine.</summary>
    public bool Affects(ServerInfo server)
    {
        if (server.IsValkey != (Engine == ServerEngine.Valkey))
        {
            return false;
        }

        return server.ExactRelease is not { } release || FirstFixFor(release) is not { } fix || release < fix;
    }

    /// <summary>The nearest release without the defect; null if there is none.</summary>
    public string? UpgradeFor(ServerInfo server) =>
        FirstFixFor(server.ExactRelease ?? new Version(int.MaxValue, 0, 0)) is { } fix ? $"{Engine} {fix}" : null;

    private Version? FirstFixFor(Version release) =>
        FixedIn.FirstOrDefault(fix => fix >= new Version(release.Major, release.Minor, 0)) ?? (FixedIn is [.., var last] ? last : null);
}

/// <summary>A defect that does no harm while the source's writes are held.</summary>
/// <param name="Trigger">When it applies, as a predicate of the source: "runs …".</param>
internal sealed record HeldDefect(
    ServerEngine Engine, string Effect, IReadOnlyList<Version> FixedIn, string Trigger, Func<ServerInfo, NodeSetup, bool> IsTriggered)
    : EngineDefect(Engine, Effect, FixedIn);

/// <summary>A defect that only a refusal avoids.</summary>
/// <param name="Remedy">What avoids it besides an upgrade, as an imperative clause.</param>
/// <param name="Triggered">The servers of a pair on which it would strike, if their version has it.</param>
internal sealed record RefusedDefect(
    ServerEngine Engine, string Effect, IReadOnlyList<Version> FixedIn, string Remedy, Func<PairCase, IEnumerable<Trigger>> Triggered)
    : EngineDefect(Engine, Effect, FixedIn)
{
    public IEnumerable<Objection?> Objections(PairCase pair) => Triggered(pair)
        .Where(trigger => Affects(trigger.Server.Now!.Info)).Select(trigger => Objection.Of(trigger.Server, FindingOf(trigger)));

    private Finding FindingOf(Trigger trigger)
    {
        var info = trigger.Server.Now!.Info;
        var remedy = UpgradeFor(info) is { } upgrade ? $"Upgrade to {upgrade}, or {Remedy}" : Show.Sentence(Remedy).TrimEnd('.');
        return new Finding(FindingLevel.Moves, $"{trigger.Evidence}, and {info.Version} {Effect}. {remedy}.", trigger.Fix);
    }
}

/// <param name="Evidence">What was seen on the server, as a clause that begins a sentence.</param>
/// <param name="Fix">The command line that removes the trigger.</param>
internal sealed record Trigger(Server Server, string Evidence, string? Fix = null);
