using System.Globalization;
using System.IO.Compression;
using System.Text;
using CsvHelper;

namespace ShardConsole.Bench.Weeks;

/// <summary>The requests of each tenant in equal steps. The first step is taken to begin at local midnight.</summary>
/// <param name="Requests">By step and tenant.</param>
internal sealed record TenantTrace(string Name, DateTimeOffset Start, int StepSeconds, string[] Tenants, double[][] Requests)
{
    public const int Day = 86_400;

    public int Days => (int)Math.Round((double)Requests.Length * StepSeconds / Day);

    /// <summary>Reads a file of <c>time,tenant,requests</c>, which may be compressed. A missing row means zero.</summary>
    public static TenantTrace Read(string path)
    {
        var rows = ReadRows(path);
        var times = rows.Select(row => row.Time).Distinct().Order().ToList();
        if (times.Count < 2 || times[^1] - times[0] < TimeSpan.FromDays(13.9))
        {
            throw new InvalidDataException($"{path} covers less than 14 days. A case needs one known week and one that is played.");
        }

        var step = times.Zip(times.Skip(1), (earlier, later) => later - earlier).Min();
        string[] tenants = [.. rows.Select(row => row.Tenant).Distinct().Order(StringComparer.Ordinal)];
        var columns = tenants.Index().ToDictionary(tenant => tenant.Item, tenant => tenant.Index);
        double[][] requests = [.. Enumerable.Range(0, (int)((times[^1] - times[0]) / step) + 1).Select(_ => new double[tenants.Length])];
        foreach (var row in rows)
        {
            requests[(int)((row.Time - times[0]) / step)][columns[row.Tenant]] += row.Requests;
        }

        return new(Path.GetFileName(path).Split('.')[0], times[0], (int)step.TotalSeconds, tenants, requests);
    }

    private static List<(DateTimeOffset Time, string Tenant, double Requests)> ReadRows(string path)
    {
        using var file = File.OpenRead(path);
        using Stream bytes = path.EndsWith(".gz", StringComparison.Ordinal) ? new GZipStream(file, CompressionMode.Decompress) : file;
        using var csv = CsvReader.Create(bytes, new CsvReaderOptions { Separator = ',', TrackLineNumbers = true });
        var rows = new List<(DateTimeOffset, string, double)>();
        try
        {
            while (csv.Read())
            {
                var time = DateTimeOffset.Parse(csv.GetString("time"), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);
                rows.Add((time, csv.GetString("tenant"), csv.Parse<double>("requests")));
            }
        }
        catch (Exception e) when (e is KeyNotFoundException or FormatException)
        {
            var row = Encoding.UTF8.GetString(csv.RawRecord);
            throw new InvalidDataException($"{path}, line {csv.LineNumber}: \"{row}\" is not time,tenant,requests under that header.", e);
        }

        return rows;
    }
}
