using System.Globalization;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Engines.Fidelity;

/// <summary>Describes the workload's keys in a slot as lines that are equal on servers with the same data.</summary>
internal static class KeyspaceDump
{
    public const string Deliveries = "deliveries";

    public static async Task<List<string>> ReadAsync(EngineServer server, int slot, int databases, DateTimeOffset start)
    {
        using var connection = await server.ConnectAsync();
        await connection.ExecuteAsync("READONLY");
        var lines = new List<string>();
        foreach (var database in Enumerable.Range(0, databases))
        {
            await connection.ExecuteAsync("SELECT", $"{database}");
            foreach (var key in (await connection.ExecuteAsync("KEYS", $"{EngineCluster.Key(slot)}:*")).Texts())
            {
                lines.AddRange((await DescribeAsync(connection, key, start)).Select(line => $"db{database} {key} {line}"));
            }
        }

        return lines;
    }

    private static async Task<List<string>> DescribeAsync(RespConnection connection, string key, DateTimeOffset start)
    {
        string Expiry(RespReply reply) => long.Parse(reply.Text!, CultureInfo.InvariantCulture) is >= 0 and var unixMs
            ? $"{Math.Round((unixMs - start.ToUnixTimeMilliseconds()) / (double)CommandDrawer.ExpiryStepMs)}" : "never";

        var type = (await connection.ExecuteAsync("TYPE", key)).Text;
        List<string> lines =
        [
            $"{type} {await connection.ExecuteAsync("DEBUG", "DIGEST-VALUE", key)}",
            $"expires {Expiry(await connection.ExecuteAsync("PEXPIRETIME", key))}",
        ];
        if (type == "hash")
        {
            var fields = (await connection.ExecuteAsync("HKEYS", key)).Texts();
            var expiries = await connection.ExecuteAsync(["HPEXPIRETIME", key, "FIELDS", $"{fields.Length}", .. fields]);
            lines.AddRange(fields.Zip(expiries.Items, (field, expiry) => $"field {field} expires {Expiry(expiry)}"));
        }

        if (type == "stream")
        {
            lines.AddRange(DescribeStream((await connection.ExecuteAsync("XINFO", "STREAM", key, "FULL", "COUNT", "0")).Fields()));
        }

        return lines;
    }

    // A pending entry is its id, consumer, delivery time and delivery count.
    private static IEnumerable<string> DescribeStream(Dictionary<string, RespReply> stream)
    {
        yield return $"last id {stream["last-generated-id"]}";
        foreach (var group in stream["groups"].Items.Select(item => item.Fields()))
        {
            yield return $"group {group["name"]} delivered {group["last-delivered-id"]}";
            foreach (var entry in group["pending"].Items)
            {
                yield return $"group {group["name"]} pending {entry.Items[0]} for {entry.Items[1]}";
                yield return $"group {group["name"]} pending {entry.Items[0]} {Deliveries} {entry.Items[3]}";
            }
        }
    }
}
