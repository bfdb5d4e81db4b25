using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Plans;

namespace ShardConsole.NodeAgent.Coordination.Migration;

/// <summary>
/// Which segments M's leader lets be closed, and since when. They are let in by waves, as many together as <see cref="CutOverPace"/> allows and the next when the last of them is
/// committed: what begins together goes through the same commits of all three groups, where segments that begin one after the other would each wait for those of the others.
/// Between two waves the nodes have time for their copies (<see cref="MigrationOptions.CutOverRest"/>). A straggler holds its place, but the next wave for
/// <see cref="MigrationOptions.RepeatMs"/> only. Remembered for one term; no safety rests on it.
/// </summary>
internal sealed class CutOverPlaces(MigrationOptions options)
{
    private const long LookMicros = 1_000_000;

    private readonly CutOverPace pace = new(options.MaxCutOvers, options.CutOverAimMs * 1000L);
    private readonly CutOverPace idlePace = new(options.MaxCutOvers, options.IdleCutOverAimMs * 1000L, first: options.MaxCutOvers);
    private readonly Dictionary<ulong, long> taken = [];
    private bool clientsWait;
    private long lookedAt;
    private long waveBegan = long.MinValue / 2;
    private int waveSize;
    private long restsUntil = long.MinValue;

    /// <summary>Segments that are closed or about to be.</summary>
    public int Taken => taken.Count;

    /// <summary>Other segments are still being copied. Set before <see cref="MayClose"/> is asked.</summary>
    public bool IsCopying { get; set; }

    /// <summary>No client waits for a cut-over. Such waves have a pace of their own, so that returning clients meet small ones.</summary>
    public bool IsIdle { get; set; }

    private CutOverPace Pace => IsIdle ? idlePace : pace;

    /// <summary>True where this segment has a place, or gets one now. Asked in the order of the ids, in one look at one time: who waits longest is first.</summary>
    public bool MayClose(ulong migration, long nowMicros)
    {
        if (taken.ContainsKey(migration))
        {
            return true;
        }

        var joins = nowMicros == waveBegan;
        if (taken.Count >= Pace.AtOnce || (!joins && IsCopying && nowMicros < restsUntil) || (!joins && taken.Count > 0 && nowMicros - waveBegan < options.RepeatMs * 1000L))
        {
            return false;
        }

        (waveBegan, waveSize) = (nowMicros, joins ? waveSize + 1 : 1);
        taken.Add(migration, nowMicros);
        return true;
    }

    /// <summary>A record is cutting over, whoever allowed it.</summary>
    public void NoteClosing(ulong migration, long nowMicros) => taken.TryAdd(migration, nowMicros);

    /// <summary>A record has changed: one that is committed, whose target serves as soon as it hears of it, or that was taken back, frees its place.</summary>
    public void NoteChanged(MetaState state, ulong migration, long nowMicros)
    {
        if (!taken.TryGetValue(migration, out var since))
        {
            return;
        }

        if (!state.Migrations.TryGetValue(migration, out var record) || record.IsOver)
        {
            taken.Remove(migration);
        }
        else if (record.Epoch != 0)
        {
            taken.Remove(migration);
            if (since == waveBegan && !taken.ContainsValue(waveBegan))
            {
                Pace.OnServed(waveSize, nowMicros - waveBegan);
                restsUntil = nowMicros + (options.CutOverRest * (nowMicros - waveBegan));
            }
        }
    }

    /// <summary>Clients of a node that copies wait longer than they should.</summary>
    public void NoteClientsWait() => clientsWait = true;

    /// <summary>Time has passed: clients that wait make the places fewer, and what was allowed and did not begin gives its place back.</summary>
    public void Tick(MetaState state, long nowMicros)
    {
        if (nowMicros - lookedAt >= LookMicros)
        {
            if (clientsWait)
            {
                pace.OnClientsWait();
            }

            (lookedAt, clientsWait) = (nowMicros, false);
        }

        // It was paused, or fell behind, between its permission and M's entry.
        foreach (var (id, since) in taken.Where(t => nowMicros - t.Value >= options.RepeatMs * 1000L).ToList())
        {
            if (!state.Migrations.TryGetValue(id, out var record) || record.Phase != MigrationPhase.CuttingOver)
            {
                taken.Remove(id);
            }
        }
    }
}
