using System.Text.RegularExpressions;

namespace ShardConsole.Unit.Tidy;

/// <summary>Holds the rule that what decides is pure: no task, lock, clock, logger, file or socket.</summary>
public sealed partial class PurityTests
{
    private static readonly string[] PureFolders =
    [
        "Shared/Cluster/", "Shared/Contracts/", "Shared/Plans/", "Shared/Security/",
        "NodeAgent/Raft/", "NodeAgent/State/Machines/", "NodeAgent/Coordination/", "NodeAgent/Platform/Primitives/Wire",
    ];

    /// <summary>What a file may use all the same, and why.</summary>
    private static readonly (string File, string[] Words, string Why)[] Exceptions =
    [
        ("ControlPlane/Core/Forecasting/FleetForecaster.cs", ["Parallel", "Interlocked", "Environment", "ConcurrentStack<"],
            "Series are learnt independently of each other, so they are shared out among the cores: the result is the same for any number of them."),
    ];

    [Fact]
    public void Pure_folders_hold_no_task_lock_clock_logger_file_or_socket()
    {
        var files = new[] { "Shared", "NodeAgent", "ControlPlane" }.SelectMany(Repository.SourceFiles)
            .Where(f => IsPure(Repository.Relative(f))).ToList();
        var broken = files
            .SelectMany(f => File.ReadLines(f).Select((line, i) => (File: Repository.Relative(f), Number: i + 1, Line: line)))
            .Where(x => !x.Line.TrimStart().StartsWith("//", StringComparison.Ordinal) && Impure().Matches(x.Line).Any(m => !IsExcepted(x.File, m.Value)))
            .Select(x => $"{x.File}:{x.Number}: {x.Line.Trim()}");

        Assert.True(files.Count > 10, "The pure folders are found by name; they seem to have moved.");
        Assert.Equal([], broken);
        Assert.Equal([], Exceptions.SelectMany(e => e.Words.Where(w => !File.ReadAllText(Path.Combine(Repository.Root, e.File)).Contains(w, StringComparison.Ordinal)).Select(w => $"{e.File} no longer uses {w}")));
    }

    [Theory]
    [InlineData("await task;", true)]
    [InlineData("private readonly Lock gate = new();", true)]
    [InlineData("lock (gate)", true)]
    [InlineData("ILogger logger", true)]
    [InlineData("File.ReadAllText(path)", true)]
    [InlineData("timeProvider.GetUtcNow()", true)]
    [InlineData("Parallel.For(0, count, body);", true)]
    [InlineData("Interlocked.Increment(ref done)", true)]
    [InlineData("Volatile.Read(ref view)", true)]
    [InlineData("Environment.ProcessorCount", true)]
    [InlineData("private readonly ConcurrentDictionary<int, int> seen", true)]
    [InlineData("Stopwatch.StartNew()", true)]
    [InlineData("Random.Shared.Next()", true)]
    [InlineData("Guid.NewGuid()", true)]
    [InlineData("DateTimeOffset.UtcNow", true)]
    [InlineData("DateTimeOffset now", false)]
    [InlineData("Random random", false)]
    [InlineData("var tasks = plan.Moves;", false)]
    public void The_pattern_sees_what_it_should(string line, bool impure) => Assert.Equal(impure, Impure().IsMatch(line));

    private static bool IsExcepted(string file, string used) => Exceptions.Any(e => e.File == file && e.Words.Contains(used));

    private static bool IsPure(string path) =>
        PureFolders.Any(p => path.StartsWith(p, StringComparison.Ordinal)) || path.Contains("/Core/", StringComparison.Ordinal);

    [GeneratedRegex(@"\b(await|async)\b|\b(Value)?Task(<|\.|\s+\w+\()|\block\s*\(|\bLock\b|\bMonitor\.|\bSemaphoreSlim\b|\bILogger\b|\b(File|Directory|FileStream|Socket|HttpClient|Console)\b[.(\s]|\bGetUtcNow\b|\bGetTimestamp\b|\bTimeProvider\b|\bThread(Pool)?\b"
        + @"|\b(Parallel|Interlocked|Volatile|Environment|Stopwatch|Process)\b(?=\.)|\bConcurrent\w+<|\bRandom\.Shared\b|\bGuid\.NewGuid\b|\bUtcNow\b|\bDateTime(Offset)?\.Now\b")]
    private static partial Regex Impure();
}
