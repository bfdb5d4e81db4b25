using System.Globalization;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>A command of a migration's stream that its target's ACL refused.</summary>
/// <param name="Command">Null if the user may not access a key or a database. Keys are never kept.</param>
internal sealed record AclDenial(string User, string? Command)
{
    /// <summary>Only servers that know the rule alldbs deny a database: Valkey 9.1 and later.</summary>
    public bool IsDatabase { get; init; }

    /// <summary>Null unless an entry of ACL LOG is recent, and about the connection of an import.</summary>
    public static AclDenial? OfImport(IReadOnlyDictionary<string, string> entry, double mostSeconds)
    {
        var flags = entry.GetValueOrDefault("client-info", "").Split(' ')
            .FirstOrDefault(field => field.StartsWith("flags=", StringComparison.Ordinal));
        var isRecent = double.TryParse(entry.GetValueOrDefault("age-seconds"), CultureInfo.InvariantCulture, out var age)
            && age <= mostSeconds;
        if (!isRecent || flags?.Contains('i', StringComparison.Ordinal) != true)
        {
            return null;
        }

        var command = entry.GetValueOrDefault("reason") == "command" ? entry.GetValueOrDefault("object") : null;
        var isDatabase = entry.GetValueOrDefault("reason") == "database";
        return new(entry.GetValueOrDefault("username", "default"), command) { IsDatabase = isDatabase };
    }

    /// <summary>The reason and its remedy.</summary>
    public string Describe()
    {
        if (Command is not null)
        {
            return $"Its ACL denies the user {User} the command {Command}. Fix: ACL SETUSER {User} '+{Command}'";
        }

        return IsDatabase
            ? $"Its ACL denies the user {User} a database of the slots. Fix: ACL SETUSER {User} alldbs"
            : $"Its ACL denies the user {User} a key of the slots. Fix: ACL SETUSER {User} '~*'";
    }
}
