namespace ShardConsole.NodeAgent.Platform.Probes;

/// <summary>
/// Counts paths in a square table: on its diagonal how often each ran, and above it how often two ran within a tick of each other.
/// </summary>
/// <param name="increment">Adds one to the cell with that index.</param>
internal sealed class PathTally(Action<int> increment)
{
    public const int OverlapMs = 100;

    public static readonly int Paths = Enum.GetValues<RarePath>().Length;

    private readonly long?[] lastMs = new long?[Paths];

    public static int CellOf(RarePath a, RarePath b) => (Math.Min((int)a, (int)b) * Paths) + Math.Max((int)a, (int)b);

    public void Hit(RarePath path, long nowMs)
    {
        increment(CellOf(path, path));
        for (var other = 0; other < Paths; other++)
        {
            // A burst of one path overlaps with one run of another only once.
            if (other != (int)path && nowMs - lastMs[other] <= OverlapMs && !(lastMs[other] <= lastMs[(int)path]))
            {
                increment(CellOf(path, (RarePath)other));
            }
        }

        lastMs[(int)path] = nowMs;
    }
}
