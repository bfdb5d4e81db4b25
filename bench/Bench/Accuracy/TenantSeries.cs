using System.IO.Hashing;
using System.Text;
using ShardConsole.Bench.Weeks;

namespace ShardConsole.Bench.Accuracy;

/// <summary>The traces of the benchmark "weeks" as load series: each tenant singly, and summed per server.</summary>
internal static class TenantSeries
{
    private const int Servers = 6, Salts = 3;

    /// <summary>A tenant with a smaller share of its trace would load no server.</summary>
    private const double LeastShare = 0.001;

    /// <summary>A series' set is the name of its trace, and "tenants" or "servers". Empty if the folder is missing.</summary>
    public static List<PublicSeries> Read(DirectoryInfo folder) => !folder.Exists ? []
        : [.. folder.GetFiles("*.csv*").OrderBy(file => file.Name).SelectMany(file => Of(TenantTrace.Read(file.FullName)))];

    private static IEnumerable<PublicSeries> Of(TenantTrace trace)
    {
        PublicSeries Sum(string kind, string id, IEnumerable<int> tenants) => new(
            new SeriesEntry($"{trace.Name} {kind}", id, trace.Requests.Length, 0, 0) { StepSeconds = trace.StepSeconds }, trace.Start,
            Array.ConvertAll(trace.Requests, step => tenants.Sum(tenant => step[tenant])));

        var (all, total) = (Enumerable.Range(0, trace.Tenants.Length).ToList(), trace.Requests.Sum(step => step.Sum()));
        var tenants = all.Select(tenant => Sum("tenants", trace.Tenants[tenant], [tenant]))
            .Where(one => one.Values.Sum() >= LeastShare * total);
        var servers =
            from salt in Enumerable.Range(0, Salts)
            from server in all.GroupBy(tenant => XxHash32.HashToUInt32(Encoding.UTF8.GetBytes(trace.Tenants[tenant]), salt) % Servers)
            select Sum("servers", $"{salt}/{server.Key}", server);
        return tenants.Concat(servers);
    }
}
