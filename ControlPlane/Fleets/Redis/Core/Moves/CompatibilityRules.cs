using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>The rules of <see cref="MoveChecks"/> for what keys need and an atomic migration does not carry along.</summary>
internal static class CompatibilityRules
{
    public static IEnumerable<Objection?> Version(PairCase pair) =>
    [
        Objection.If(pair.To.Now!.Info.Release < pair.From.Now!.Info.Release, pair.To, () =>
            $"{pair.To.Name} runs {pair.To.Now.Info.Version}, which may not know the data types and commands of "
            + $"{pair.From.Now.Info.Version} on {pair.From.Name}. Upgrade it first."),
    ];

    public static IEnumerable<Objection?> Modules(PairCase pair) => pair.From.Now!.Info.Modules.Except(pair.To.Now!.Info.Modules)
        .Select(module => new Objection(pair.To, $"{pair.To.Name} lacks the module {module} of {pair.From.Name}. Load it there."));

    // Valkey copies no library. Redis copies all, and replaces those of the same name.
    public static IEnumerable<Objection?> Functions(PairCase pair)
    {
        var (source, target) = (pair.From.Now!.Libraries, pair.To.Now!.Libraries);
        var isCopied = pair.From.Now.Setup.Dialect == MigrationDialect.Import;
        if (source?.Count == 0 || (isCopied && target?.Count == 0))
        {
            return [];
        }

        if (source is null || target is null)
        {
            var unread = source is null ? pair.From : pair.To;
            var right = Diagnosis.Right(unread, pair.Policy.User, Diagnosis.FunctionsRight, FindingLevel.Moves);
            return [Objection.Of(unread, right with { Problem = $"Its function libraries cannot be compared. {right.Problem}" })];
        }

        return source.Where(library => target.TryGetValue(library.Key, out var digest) ? digest != library.Value : !isCopied)
            .Select(library => new Objection(
                pair.To, $"{pair.To.Name} {(target.ContainsKey(library.Key) ? "has other code in" : "lacks")} the function library "
                + $"{library.Key} of {pair.From.Name}. Load the same code on every primary with FUNCTION LOAD REPLACE."));
    }

    // ShardConsole's own rights have checks of their own.
    public static IEnumerable<Objection?> Users(PairCase pair) => UsersExcept(pair.Policy.User, pair);

    public static IEnumerable<Objection?> AllUsers(PairCase pair) => UsersExcept(null, pair);

    public static IEnumerable<Objection?> Databases(PairCase pair) =>
    [
        (pair.From.Now!.Info.HighestDatabase, pair.To.Now!.Setup.Databases) switch
        {
            (0, _) => null,
            (_, null) => Objection.Of(pair.To, Diagnosis.Unchecked(pair.To, pair.Policy.User, "cluster-databases")),
            var (used, count) => Objection.If(used >= count, pair.To, () =>
                $"{pair.To.Name} has no database {used}, in which {pair.From.Name} has keys. Raise its cluster-databases."),
        },
    ];

    public static IEnumerable<Objection?> EvictionPolicy(PairCase pair) =>
    [
        Objection.If(pair.To.Now!.Info.Evictable > pair.From.Now!.Info.Evictable && pair.To.Now.Info.Number("maxmemory") > 0, pair.To, () =>
            $"{pair.To.Name} has maxmemory-policy {pair.To.Now.Info["maxmemory_policy"]}, so it could evict keys that {pair.From.Name} "
            + $"keeps under {pair.From.Now.Info["maxmemory_policy"]}. Give both the same policy."),
    ];

    private static IEnumerable<Objection?> UsersExcept(string? exempt, PairCase pair) =>
        (pair.From.Now!.Users, pair.To.Now!.Users) is not ({ } source, { } target) ? []
        : source.LostOn(target).Where(lost => lost.User != exempt).Select(lost => new Objection(pair.To, lost.Loss switch
        {
            AclLoss.User => $"{pair.To.Name} lacks the ACL user {lost.User} of {pair.From.Name}, or has it disabled.",
            AclLoss.Password => $"The ACL user {lost.User} lacks a password on {pair.To.Name} that it has on {pair.From.Name}.",
            _ => $"The ACL user {lost.User} has other rights on {pair.To.Name} than on {pair.From.Name}.",
        } + " Its clients would be refused there. Make ACL LIST the same on both."));
}
