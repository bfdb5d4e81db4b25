using System.IO.Enumeration;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>What is stated about some Valkey or Redis servers. A field that is null states nothing.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Name">An address, or a pattern with "*": "10.0.0.5:6379", "10.0.1.*", "*". Without a port it matches every port.</param>
internal sealed record ServerRule(string Name)
{
    public const int MaxRules = 500, MaxText = 300, MaxMillicores = 1000;
    public const long MinBytes = 1_000_000, MaxBytes = 1_000_000_000_000_000;

    public static readonly ServerRule None = new("");

    /// <summary>The CPU that each server may use, 1..1000.</summary>
    public int? CpuMillicores { get; init; }

    /// <summary>The memory that each may use, such as its container's limit.</summary>
    public long? MemoryBytes { get; init; }

    /// <summary>In and out together.</summary>
    public long? NetworkBytesPerSecond { get; init; }

    /// <summary>The machine on which they run, where the address does not tell it.</summary>
    public string? Host { get; init; }

    public string? Zone { get; init; }

    /// <summary>All rules that match one of a server's addresses. For each field, the one with the longest pattern wins.</summary>
    public static ServerRule For(IEnumerable<ServerRule> rules, IReadOnlyCollection<string> addresses) => rules
        .Where(rule => addresses.Any(rule.Matches)).OrderByDescending(rule => rule.Name.Count(c => c != '*'))
        .Aggregate(None, (found, rule) => found.Or(rule));

    /// <param name="address">"host:port".</param>
    public bool Matches(string address) => FileSystemName.MatchesSimpleExpression(Name, address)
        || FileSystemName.MatchesSimpleExpression(Name, address.AsSpan(0, Math.Max(0, address.LastIndexOf(':'))).Trim("[]"));

    /// <summary>Takes from another rule what this one does not state.</summary>
    public ServerRule Or(ServerRule other) => this with
    {
        CpuMillicores = CpuMillicores ?? other.CpuMillicores,
        MemoryBytes = MemoryBytes ?? other.MemoryBytes,
        NetworkBytesPerSecond = NetworkBytesPerSecond ?? other.NetworkBytesPerSecond,
        Host = Host ?? other.Host,
        Zone = Zone ?? other.Zone,
    };

    /// <summary>"field: problem"; null if the rule can be used.</summary>
    public string? Problem() =>
        Name is not { Length: > 0 and <= MaxText } || !Name.All(c => char.IsAsciiLetterOrDigit(c) || ".:*-_[]".Contains(c))
            ? $"name: \"{Name?[..Math.Min(Name.Length, MaxText)]}\" is no address. Write one such as 10.0.0.5:6379, or 10.0.1.*."
        : CpuMillicores is < 1 or > MaxMillicores
            ? $"cpuMillicores: {CpuMillicores} is outside 1..{MaxMillicores}: a server runs commands on one core."
        : MemoryBytes is < MinBytes or > MaxBytes ? $"memoryBytes: {MemoryBytes} is outside {MinBytes}..{MaxBytes}. Give it in bytes."
        : NetworkBytesPerSecond is < MinBytes or > MaxBytes
            ? $"networkBytesPerSecond: {NetworkBytesPerSecond} is outside {MinBytes}..{MaxBytes}. Give it in bytes a second."
        : !IsLabel(Host) ? $"host: must be 1 to {MaxText} printable characters."
        : !IsLabel(Zone) ? $"zone: must be 1 to {MaxText} printable characters."
        : None.Or(this) == None ? $"name: {Name} states nothing. Give a limit, a host or a zone."
        : null;

    private static bool IsLabel(string? text) =>
        text is null || (text.Length <= MaxText && !string.IsNullOrWhiteSpace(text) && !text.Any(char.IsControl));
}
