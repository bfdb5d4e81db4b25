using System.Collections.Concurrent;

namespace ShardConsole.Bench.RealSize;

/// <summary>The benchmark's keys. Only the tenant has a hash tag.</summary>
internal static class DataSet
{
    public const string Tenant = "{tenant}", Hash = "profiles";

    /// <summary>What one of the users' keys takes on Valkey, with its name and overhead.</summary>
    public const int BytesPerUser = 500;

    private const int Pipeline = 2000, Attempts = 20;

    // Hexadecimal digits, so that an engine's compression does not shrink them.
    private static readonly string Value = new Random(1).GetHexString(430);

    public static string User(int number) => $"user:{number}";

    public static void WriteUsers(Server seed, int count) =>
        Write(seed, Enumerable.Range(0, count).Select(i => new[] { "SET", User(i), Value }));

    public static void WriteTenant(Server seed, int keys) =>
        Write(seed, Enumerable.Range(0, keys).Select(i => new[] { "SET", $"{Tenant}:{i}", "1" }));

    public static void WriteHash(Server seed, int fields) =>
        Write(seed, Enumerable.Range(0, fields).Select(i => new[] { "HSET", Hash, $"field:{i}", $"value:{i}" }));

    private static void Write(Server seed, IEnumerable<string[]> commands) => Parallel.ForEach(
        Partitioner.Create(commands.Chunk(10 * Pipeline), EnumerablePartitionerOptions.NoBuffering),
        new ParallelOptions { MaxDegreeOfParallelism = 2 }, chunk =>
        {
            string? error = null;
            for (var attempt = 0; attempt < Attempts; attempt++)
            {
                using var router = new Router(seed);
                error = chunk.GroupBy(words => router.PortOf(words[1]))
                    .Select(own => router.Run(own.First()[1], pipe => pipe.Send(own, Pipeline))).FirstOrDefault(e => e is not null);
                if (error is null)
                {
                    return;
                }

                Native.Poll([], 1);
            }

            throw new InvalidOperationException($"The data could not be written: {error}");
        });
}
