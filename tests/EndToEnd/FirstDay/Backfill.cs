using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;

namespace ShardConsole.EndToEnd.FirstDay;

/// <summary>Gives the series that a real redis_exporter reports a made-up past, as blocks for Prometheus.</summary>
internal static class Backfill
{
    private const int Step = 120;

    private static readonly string[] Names =
    [
        "instance_info", "cluster_size", "cpu_user_main_thread_seconds_total", "cpu_sys_main_thread_seconds_total", "net_input_bytes_total",
        "net_output_bytes_total", "memory_used_bytes",
    ];

    /// <summary>Every server restarts a day before the end, and the two of a pair change roles then.</summary>
    /// <param name="cores">The CPU of a server by whether it is a primary, and by the seconds before the end.</param>
    /// <param name="activeCores">The active time of some servers. The packaged exporter is too old to report it.</param>
    public static async Task WriteAsync(
        string folder, IReadOnlyList<EngineServer> servers, EngineServer[] pair, int days, Func<EngineServer, bool, long, double> cores,
        params (EngineServer Server, double Cores)[] activeCores)
    {
        var (scrapes, text) = (await ScrapeAsync(folder, servers), new StringBuilder());
        var end = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        foreach (var (name, server, isOld) in from n in Names from s in servers from old in (bool[])[true, false] select (n, s, old))
        {
            var found = Regex.Match(scrapes[server], $@"^redis_{name}(?:\{{(.*)\}})? (\S+)$", RegexOptions.Multiline);
            Assert.True(found.Success, $"The exporter has no redis_{name}.");
            var isPrimary = scrapes[server].Contains("role=\"master\"", StringComparison.Ordinal) ^ (isOld && pair.Contains(server));
            var labels = Regex.Replace(found.Groups[1].Value, "role=\"\\w+\"", $"role=\"{(isPrimary ? "master" : "slave")}\"")
                .Replace("run_id=\"", isOld ? "run_id=\"old" : "run_id=\"", StringComparison.Ordinal);
            var series =
                $"redis_{name}{{{$"job=\"valkey\",instance=\"exporter-{servers.ToList().IndexOf(server)}\",{labels}".TrimEnd(',')}}}";
            var counter = 0.0;
            for (long ago = isOld ? days * 86_400 : 86_400 - Step; ago >= (isOld ? 86_400 : 0); ago -= Step)
            {
                counter += Step * cores(server, isPrimary, ago) / 2;
                var value = name.EndsWith("_total", StringComparison.Ordinal) ? counter
                    : double.Parse(found.Groups[2].Value, CultureInfo.InvariantCulture);
                text.Append(CultureInfo.InvariantCulture, $"{series} {value} {end - ago}\n");
            }
        }

        foreach (var (server, active) in activeCores)
        {
            var series =
                $"redis_active_time_main_thread_seconds_total{{job=\"valkey\",instance=\"exporter-{servers.ToList().IndexOf(server)}\"}}";
            for (var passed = 0; passed <= days * 86_400; passed += Step)
            {
                text.Append(CultureInfo.InvariantCulture, $"{series} {active * passed} {end - (days * 86_400) + passed}\n");
            }
        }

        await File.WriteAllTextAsync(Path.Combine(folder, "series"), $"{text}# EOF\n");
        await RunningProgram.RunAsync(
            folder, "promtool", "tsdb", "create-blocks-from", "openmetrics", "--max-block-duration=720h", "series", "data");
    }

    private static async Task<Dictionary<EngineServer, string>> ScrapeAsync(string folder, IEnumerable<EngineServer> servers)
    {
        var (address, scrapes) = ($"127.0.0.1:{FreePorts.Take(1)[0]}", new Dictionary<EngineServer, string>());
        using var exporter = new RunningProgram(folder, ["prometheus-redis-exporter", "-web.listen-address", address, "-redis.addr", ""]);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        foreach (var server in servers)
        {
            await exporter.UntilAsync("it scrapes", async () =>
                (scrapes[server] = await http.GetStringAsync(new Uri($"http://{address}/scrape?target={server.Name}"))).Length > 0);
        }

        return scrapes;
    }
}
