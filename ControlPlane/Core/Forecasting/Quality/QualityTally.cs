namespace ShardConsole.ControlPlane.Core.Forecasting.Quality;

/// <summary>Adds up, column by column, how good forecasts were: what was added is not kept. Not safe for concurrent use.</summary>
/// <param name="segments">Number of segments.</param>
internal sealed class QualityTally(int segments)
{
    private readonly Sums[] each = new Sums[segments];

    /// <summary>Columns in which anything could be compared.</summary>
    public int Columns { get; private set; }

    /// <summary>Scores of each segment.</summary>
    public QualityScores[] Segments => [.. each.Select(s => s.Scores)];

    /// <summary>Adds a moment that has come.</summary>
    public void Add(ComparedColumn column)
    {
        var compared = false;
        for (var s = 0; s < segments && s < column.Mean.Length && s < column.Actual.Length && s < column.Yesterday.Length; s++)
        {
            compared |= each[s].Add(column.Mean[s], column.Q10[s], column.Q90[s], column.Actual[s], column.Yesterday[s]);
        }

        Columns += compared ? 1 : 0;
    }

    /// <summary>Scores of some segments together, or of all (null): the sums of their errors.</summary>
    public QualityScores Over(IEnumerable<int>? asked)
    {
        var sum = default(Sums);
        foreach (var s in asked ?? Enumerable.Range(0, segments))
        {
            sum.Add(each[s]);
        }

        return sum.Scores;
    }

    private struct Sums
    {
        private int count;
        private int inside;
        private double error;
        private double yardstick;
        private double pinball;

        public readonly QualityScores Scores => new(
            count, yardstick > 0 ? error / yardstick : double.NaN, yardstick > 0 ? pinball / yardstick : double.NaN, count > 0 ? (double)inside / count : double.NaN);

        public bool Add(double mean, double low, double high, double actual, double yesterday)
        {
            if (double.IsNaN(mean) || double.IsNaN(actual) || double.IsNaN(yesterday))
            {
                return false;
            }

            count++;
            error += Math.Abs(actual - mean);
            yardstick += Math.Abs(actual - yesterday);
            pinball += actual >= high ? 0.9 * (actual - high) : 0.1 * (high - actual);
            inside += actual >= low && actual <= high ? 1 : 0;
            return true;
        }

        public void Add(Sums other)
        {
            count += other.count;
            inside += other.inside;
            error += other.error;
            yardstick += other.yardstick;
            pinball += other.pinball;
        }
    }
}
