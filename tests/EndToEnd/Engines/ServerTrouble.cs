using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>Puts real servers into the states in which they refuse writes.</summary>
internal static class ServerTrouble
{
    /// <summary>Makes a save fail on a server that has keys, so that it answers MISCONF.</summary>
    public static async Task FailSaveAsync(this EngineServer server)
    {
        await server.TryAsync("CONFIG", "SET", "save", "3600 1000000", "rdb-key-save-delay", "60000000");
        await server.RunAsync("BGSAVE");
        server.KillFork();
        await Eventually.TrueAsync("the save has failed", async () => (await server.TryAsync("PING")).IsError);
        await server.RunAsync("CONFIG SET rdb-key-save-delay 0");
    }

    /// <summary>Keeps a source's jobs forwarding writes after their copy, or lets them hand over.</summary>
    public static Task BlockHandoverAsync(this EngineServer source, bool block) => source.RunAsync(source.Engine == Engine.Valkey
        ? $"DEBUG SLOTMIGRATION PREVENT-PAUSE {(block ? 1 : 0)}"
        : $"DEBUG ASM-FAILPOINT {(block ? "migrate-main-channel handoff-prep" : " ")}");

    public static async Task LimitMemoryAsync(this EngineServer server, long freeBytes) =>
        await server.RunAsync($"CONFIG SET maxmemory {(await server.InfoAsync()).UsedMemory + freeBytes}");

    /// <summary>Adds fields to a hash in batches.</summary>
    public static async Task FillHashAsync(this EngineServer server, string key, string prefix, int fields, int valueBytes)
    {
        foreach (var batch in Enumerable.Range(0, fields).Chunk(Math.Max(1, 20_000 / valueBytes)))
        {
            Assert.False((await server.TryAsync(
                ["HSET", key, .. batch.SelectMany(i => new[] { $"{prefix}{i}", new string('v', valueBytes) })])).IsError);
        }
    }
}
