using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>What a client would lose on another server.</summary>
internal enum AclLoss
{
    User,
    Password,
    Rights,
}

/// <summary>The enabled users of a server, from ACL LIST. Password hashes are hashed again, so that none is kept.</summary>
internal sealed partial class AclUsers
{
    public static readonly AclUsers None = new([]);

    /// <summary>Defaults that some versions list and others do not.</summary>
    private static readonly string[] Neutral = ["sanitize-payload", "skip-sanitize-payload", "alldbs", "resetchannels", "-@all"];

    private readonly Dictionary<string, List<string>> users = [];

    /// <param name="lines">Each as "user NAME RULE…" or "role NAME RULE…".</param>
    public AclUsers(IEnumerable<string> lines)
    {
        var entries = lines.Select(line => Rule().Matches(line).Select(match => match.Value).ToList()).ToList();

        // A role adds its rights to those of its users, as a selector does.
        var roles = entries.Where(words => words is ["role", _, ..]).ToLookup(words => words[1], w => $"({string.Join(' ', w.Skip(2))})");
        foreach (var words in entries)
        {
            if (words is ["user", var name, .. var rules] && rules.Contains("on"))
            {
                var inherited = rules.Where(rule => rule.Contains("role", StringComparison.OrdinalIgnoreCase))
                    .SelectMany(rule => rule.Split('=', ':', ',').Skip(1)).SelectMany(role => roles[role]);
                users[name] = [.. rules.Concat(inherited).Except(Neutral).Select(Normalised)];
            }
        }
    }

    /// <summary>The users who could do less on the target. Rules are compared as written, except that a wildcard covers its kind.</summary>
    public IEnumerable<(string User, AclLoss Loss)> LostOn(AclUsers target) =>
        from user in users
        let loss = LossOf(user.Value, target.users.GetValueOrDefault(user.Key))
        where loss is not null
        select (user.Key, loss.Value);

    private static AclLoss? LossOf(List<string> source, List<string>? target)
    {
        if (target is null || source.SequenceEqual(target))
        {
            return target is null ? AclLoss.User : null;
        }

        var lacking = source.Except(target).Where(rule => !Restricts(rule) && !WildcardsOf(rule).All(target.Contains)).ToList();
        return lacking.Exists(rule => rule is "nopass" or ['#', ..]) ? AclLoss.Password
            : lacking.Count > 0 || target.Except(source).Any(Restricts) || OverridesGrant(source, target) ? AclLoss.Rights : null;
    }

    // The last matching rule wins, so a grant that follows a denial on the source has to follow it on the target too.
    private static bool OverridesGrant(List<string> source, List<string> target)
    {
        static IEnumerable<string> GrantsAfter(List<string> rules, string denial) =>
            rules.SkipWhile(rule => rule != denial).Where(rule => rule[0] == '+');

        return target.Exists(rule => rule[0] == '-' && GrantsAfter(source, rule).Except(GrantsAfter(target, rule)).Any());
    }

    private static bool Restricts(string rule) => rule is ['-', ..] or ['d', 'b', '=', ..] or "resetdbs";

    private static string[] WildcardsOf(string rule) => rule[0] switch
    {
        '#' => ["nopass"],
        '+' => ["+@all"],
        '~' or '%' => ["~*"],
        '&' => ["&*"],
        '(' => ["+@all", "~*", "&*"],
        _ => [rule],
    };

    private static string Normalised(string rule) => rule[0] switch
    {
        '#' => $"#{Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(rule)))}",
        '(' => $"({string.Join(' ', rule.Trim('(', ')').Split(' ').Except(Neutral))})",
        _ => rule,
    };

    // A selector in parentheses is one rule.
    [GeneratedRegex(@"\([^)]*\)|\S+", RegexOptions.NonBacktracking)]
    private static partial Regex Rule();
}
