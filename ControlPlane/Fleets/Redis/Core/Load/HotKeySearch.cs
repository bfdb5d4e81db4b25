namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>
/// Finds the requested keys of one slot from their access times. Just after the server's full second, only a key with many requests has an
/// idle time of 0 round after round. Under LFU, its counter rises instead. Not safe for concurrent use.
/// </summary>
/// <param name="listed">The number of the slot's keys that take part. They are known by their index.</param>
internal sealed class HotKeySearch(BusySlot slot, int listed, bool isLfu)
{
    public const int Rounds = 5;

    /// <summary>The time after the full second at which to ask. A server updates its clock every 100 ms.</summary>
    public const double PhaseSeconds = 0.2;

    private const int MostCandidates = 128;

    /// <summary>An LFU counter starts at the first value and stops at the last. A key below the middle one has had few requests.</summary>
    private const int FirstCount = 5, HotCount = 12, LastCount = 255;

    private readonly double[] scores = new double[listed];
    private readonly long[] counts = new long[listed];
    private int round, touched;

    /// <summary>The keys to ask about in the next round.</summary>
    public IReadOnlyList<int> Candidates { get; private set; } = [.. Enumerable.Range(0, listed)];

    /// <summary>Takes a round.</summary>
    /// <param name="answers">For each candidate, its idle seconds or its counter; null if it is gone.</param>
    public void Add(IReadOnlyList<long?> answers)
    {
        var found = Candidates.Zip(answers).Where(a => a.Second is not null).Select(a => (Key: a.First, Value: a.Second!.Value)).ToList();
        foreach (var (key, value) in found)
        {
            scores[key] += ScoreOf(value, counts[key]);
            counts[key] = value;
        }

        touched = Math.Max(touched, found.Count(answer => answer.Value == 0));
        var kept = isLfu ? found.OrderByDescending(a => a.Value) : found.Where(a => a.Value <= 1).OrderBy(a => a.Value);
        Candidates = [.. kept.Take(MostCandidates).Select(answer => answer.Key)];
        round++;
    }

    /// <summary>The keys that take most of the slot's requests; empty if none can be shown to.</summary>
    public List<int> Hot()
    {
        var best = Candidates.Select(key => scores[key]).DefaultIfEmpty().Max();
        if (isLfu)
        {
            List<int> rising = [.. Candidates.Where(key => counts[key] >= HotCount && scores[key] > best / 3)];
            return 2 * rising.Sum(key => scores[key]) > scores.Sum() ? rising : [];
        }

        // A hot key may miss one round, as when its client pauses.
        List<int> hot = [.. Candidates.Where(key => scores[key] >= Rounds - 1)];
        var othersRate = (touched - hot.Count) / PhaseSeconds * slot.Keys / Math.Max(1, listed);
        return othersRate < slot.Rate / 2 ? hot : [];
    }

    private double ScoreOf(long value, long before)
    {
        if (!isLfu)
        {
            return value == 0 ? 1 : 0;
        }

        // The counter is logarithmic: each step takes requests in proportion to its height.
        var steps = value == LastCount ? 1 : Math.Max(0, value - before);
        return round == 0 ? 0 : steps * Math.Max(0, value - FirstCount);
    }
}
