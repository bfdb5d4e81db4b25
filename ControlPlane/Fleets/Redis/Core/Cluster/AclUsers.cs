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

    private readonly Dictionary<string, HashSet<string>> users = [];

    /// <param name="lines">Each as "user NAME RULE…".</param>
    public AclUsers(IEnumerable<string> lines)
    {
        foreach (var words in lines.Select(line => Rule().Matches(line).Select(match => match.Value).ToList()))
        {
            if (words is [_, var name, .. var rules] && rules.Contains("on"))
            {
                users[name] = [.. rules.Except(Neutral).Select(Normalised)];
            }
        }
    }

    /// <summary>The users who could do less on the target. Rules are compared as written, except that a wildcard covers its kind.</summary>
    public IEnumerable<(string User, AclLoss Loss)> LostOn(AclUsers target) =>
        from user in users
        let loss = LossOf(user.Value, target.users.GetValueOrDefault(user.Key))
        where loss is not null
        select (user.Key, loss.Value);

    private static AclLoss? LossOf(HashSet<string> source, HashSet<string>? target)
    {
        if (target is null || source.SetEquals(target))
        {
            return target is null ? AclLoss.User : null;
        }

        var lacking = source.Except(target).Where(rule => !Restricts(rule) && !WildcardsOf(rule).All(target.Contains)).ToList();
        return lacking.Exists(rule => rule is "nopass" or ['#', ..]) ? AclLoss.Password
            : lacking.Count > 0 || target.Except(source).Any(Restricts) ? AclLoss.Rights : null;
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
