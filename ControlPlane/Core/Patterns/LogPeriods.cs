namespace ShardConsole.ControlPlane.Core.Patterns;

/// <summary>Cuts a log into periods for <see cref="AccessSketch.NoteShares"/>. A busy time gets short ones.</summary>
internal sealed class LogPeriods(AccessSketch sketch)
{
    private const int Rows = 500;

    private readonly List<int> period = new(Rows);

    public void Add(int segment)
    {
        period.Add(segment);
        if (period.Count == Rows)
        {
            sketch.NoteShares(period);
            period.Clear();
        }
    }
}
