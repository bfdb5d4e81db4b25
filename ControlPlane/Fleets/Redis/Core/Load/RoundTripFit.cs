using MathNet.Numerics.LinearAlgebra;
using MathNet.Numerics.Statistics;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>
/// Finds out whose requests are pipelined. A server pays per read from a socket, and counts those reads only in total. Each slot's rate
/// varies by chance, so a regression of that total on the slots' traffic over successive polls gives each one's reads. It starts from
/// the server's mean, and leaves it only as far as the polls show a difference. Not safe for concurrent use.
/// </summary>
internal sealed class RoundTripFit
{
    private const int Polls = 60;

    /// <summary>This many of the busiest slots get a coefficient of their own. The others share one.</summary>
    private const int Fitted = 24;

    /// <summary>A slot with less of a poll's requests is not remembered by itself.</summary>
    private const double LeastShare = 0.003;

    /// <summary>The prior's standard deviation, in reads per request.</summary>
    private const double PriorSpread = 0.5;

    /// <summary>The counters are not read at one instant, so this share of a poll's reads is noise at least.</summary>
    private const double LeastNoise = 0.001;

    /// <summary>On a busy machine, the same makes a slot's rate seem to vary by up to this share.</summary>
    private const double TimingNoise = 0.03;

    /// <summary>One mistimed reading distorts the intervals before and after it, so these are no evidence that a rate varies.</summary>
    private const int Outliers = 2;

    private const int LeastPolls = 6;

    /// <summary>With more reads per request than this, no client pipelines enough to matter.</summary>
    private const double Unpipelined = 0.7;

    /// <summary>The width of a range, in standard deviations. The counters' own errors make the fit surer than it should be.</summary>
    private const double Deviations = 3;

    private readonly Queue<Poll> polls = [];

    /// <summary>Some clients pipeline, and there were too few polls to tell which.</summary>
    public bool IsLearning => polls.Count < LeastPolls && IsPipelined;

    /// <summary>By how many reads the last division may be wrong, by the index of the work. Empty unless clients pipeline.</summary>
    public IReadOnlyDictionary<int, (double Fewer, double More)> Doubts { get; private set; } = new Dictionary<int, (double, double)>();

    private bool IsPipelined => polls.Sum(poll => poll.Reads) < Unpipelined * polls.Sum(poll => poll.Requests);

    /// <summary>Divides the reads of a poll.</summary>
    /// <param name="learns">The poll is added to the regression.</param>
    public double[] Divide(double reads, IReadOnlyList<Work> work, bool learns)
    {
        Doubts = new Dictionary<int, (double, double)>();
        var requests = work.Sum(w => w.Signal > 0 ? w.Requests : 0);
        if (requests <= 0 || reads <= 0)
        {
            return new double[work.Count];
        }

        if (learns || polls.Count == 0)
        {
            _ = polls.Count == Polls && polls.TryDequeue(out _);
            polls.Enqueue(new Poll(reads, requests, [.. work.Where(w => w.Signal > 0 && w.Requests >= LeastShare * requests)]));
        }

        // The estimate of a slot's requests is noisy, so the regression uses its exact bytes at the window's mean size of a request.
        var busiest = polls.SelectMany(poll => poll.Busy).GroupBy(w => w.Id)
            .Select(same => (Id: same.Key, Requests: same.Sum(w => w.Requests), Signal: same.Sum(w => w.Signal)))
            .OrderByDescending(slot => slot.Requests).Take(Fitted).Index()
            .ToDictionary(slot => slot.Item.Id, slot => (Column: slot.Index, PerSignal: slot.Item.Requests / slot.Item.Signal));
        var (rows, totals) = (Matrix<double>.Build.Dense(polls.Count, busiest.Count + 1), Vector<double>.Build.Dense(polls.Count));
        foreach (var (row, poll) in polls.Index())
        {
            (totals[row], rows[row, busiest.Count]) = (poll.Reads, poll.Requests);
            foreach (var slot in poll.Busy)
            {
                if (busiest.TryGetValue(slot.Id, out var own))
                {
                    rows[row, own.Column] = own.PerSignal * slot.Signal;
                    rows[row, busiest.Count] -= slot.Requests;
                }
            }
        }

        var (perRequest, errors) = Solve(rows, totals);
        double[] weights =
        [
            .. work.Select(w => w.Signal <= 0 || w.Requests <= 0 ? 0
                : busiest.TryGetValue(w.Id, out var own) ? perRequest[own.Column] * own.PerSignal * w.Signal : perRequest[^1] * w.Requests),
        ];
        var sum = weights.Sum();
        var divided = Bounded(Array.ConvertAll(weights, weight => reads * weight / sum), work);
        (double, double) DoubtOf(int index)
        {
            var (own, column) = (work[index].Requests, busiest[work[index].Id].Column);
            var error = IsSteady(rows, column) ? own : Deviations * errors[column] * own;

            // No request takes more than one read.
            var (least, most) = (Math.Max(0, reads - (requests - own)), Math.Min(reads, own));
            return (Math.Clamp(divided[index] - least, 0, error), Math.Clamp(most - divided[index], 0, error));
        }

        if (IsPipelined)
        {
            Doubts = Enumerable.Range(0, work.Count).Where(i => busiest.ContainsKey(work[i].Id)).ToDictionary(i => i, DoubtOf);
        }

        return divided;
    }

    // If a slot varies against the others only by the counters' timing, the fit favours the best-timed counter, and is sure of it.
    private static bool IsSteady(Matrix<double> rows, int column)
    {
        var ratios = rows.Column(column).Zip(rows.RowSums(), (own, all) => own / Math.Max(1, all - own)).ToList();
        var median = ratios.Median();
        var usual = ratios.OrderBy(ratio => Math.Abs(ratio - median)).Take(Math.Max(1, ratios.Count - Outliers)).ToList();
        return usual.PopulationStandardDeviation() < TimingNoise * usual.Average();
    }

    // Of slots whose rates vary together, the fit can give one the reads of all.
    private static double[] Bounded(double[] reads, IReadOnlyList<Work> work)
    {
        double Taker(int i) => work[i].Signal > 0 && reads[i] < work[i].MostReads ? Math.Max(0, work[i].Requests - reads[i]) : 0;

        var all = Enumerable.Range(0, reads.Length);
        var (excess, room) = (all.Sum(i => Math.Max(0, reads[i] - work[i].MostReads)), all.Sum(Taker));
        var moved = Math.Min(excess, room);
        for (var i = 0; i < reads.Length && moved > 0; i++)
        {
            reads[i] += moved * ((Taker(i) / room) - (Math.Max(0, reads[i] - work[i].MostReads) / excess));
        }

        return reads;
    }

    // Ridge regression towards the mean. The noise is estimated from the residuals, so a poor fit stays near the mean.
    private static (double[] PerRequest, double[] Errors) Solve(Matrix<double> rows, Vector<double> totals)
    {
        var mean = totals.Sum() / rows.RowSums().Sum();
        var (gram, excess) = (rows.TransposeThisAndMultiply(rows), totals - (mean * rows.RowSums()));
        var least = 25 + Math.Pow(LeastNoise * totals.Average(), 2);
        var (noise, change) = (least + (excess.DotProduct(excess) / excess.Count), Vector<double>.Build.Dense(rows.ColumnCount));
        for (var round = 0; round < 4; round++)
        {
            var factor = (gram + Matrix<double>.Build.DenseDiagonal(rows.ColumnCount, noise / (PriorSpread * PriorSpread))).Cholesky();
            change = factor.Solve(rows.TransposeThisAndMultiply(excess));
            var (residuals, free) = (excess - (rows * change), rows.RowCount - factor.Solve(gram).Trace());
            noise = free < 1 ? noise : least + (residuals.DotProduct(residuals) / free);
        }

        var precision = gram + Matrix<double>.Build.DenseDiagonal(rows.ColumnCount, noise / (PriorSpread * PriorSpread));
        return (
            [.. change.Select(difference => Math.Max(0.01 * mean, mean + difference))],
            [.. precision.Inverse().Diagonal().Select(variance => Math.Sqrt(noise * Math.Abs(variance)))]);
    }

    private sealed record Poll(double Reads, double Requests, Work[] Busy);
}
