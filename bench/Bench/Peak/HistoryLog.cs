using System.Globalization;

namespace ShardConsole.Bench;

/// <summary>The days before the replay as a query log. It is made from <see cref="PeakSeries.History"/> alone.</summary>
internal static class HistoryLog
{
    /// <summary>Mean rows per tenant and step. Fewer rows import faster, but add rounding noise.</summary>
    private const double RowsPerStep = 8;

    /// <summary>Writes the log. Returns the number of requests that each row stands for.</summary>
    /// <param name="requestsPerStep">The requests in one step at a load of 1.</param>
    /// <param name="end">The model time at which the replay begins.</param>
    public static int Write(string path, double[][] history, Tenants tenants, double requestsPerStep, DateTimeOffset end, bool skew = false)
    {
        var (perTenant, shares) = (requestsPerStep / Tenants.PerPrimary, Tenants.Shares(skew));
        var amplify = (int)Math.Max(1, history.Average(loads => loads.Average()) * perTenant / RowsPerStep);
        var steps = history[0].Length;

        // Fractions of a row are carried over, with a different phase per tenant, so that a primary's sum follows its series.
        var owed = Enumerable.Range(0, Tenants.Count).Select(tenant => (tenant % Tenants.PerPrimary + 0.5) / Tenants.PerPrimary).ToArray();
        using var log = new StreamWriter(path);

        // One client per tenant: without that column, all tenants would look co-accessed.
        log.WriteLine("timestamp,key,op,client");
        for (var step = 0; step < steps; step++)
        {
            var start = end.ToUnixTimeSeconds() - ((steps - step) * (long)PeakSeries.StepSeconds);
            for (var tenant = 0; tenant < Tenants.Count; tenant++)
            {
                owed[tenant] += history[Tenants.HomeOf(tenant)][step] * requestsPerStep * shares[tenant % Tenants.PerPrimary] / amplify;
                var (rows, rest) = ((int)owed[tenant], $",{tenants.Value(tenant, step % Tenants.Values)},GET,c{tenant}");
                owed[tenant] -= rows;
                for (var row = 0; row < rows; row++)
                {
                    // Rows reach both ends of a step, since the import scales up the log's first and last step if they are partial.
                    var at = start + ((PeakSeries.StepSeconds - 1) * row / Math.Max(1, rows - 1));
                    log.Write(at.ToString(CultureInfo.InvariantCulture));
                    log.WriteLine(rest);
                }
            }
        }

        return amplify;
    }
}
