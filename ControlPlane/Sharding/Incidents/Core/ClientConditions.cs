using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>Finds the servers whose errors or misses have risen above their own past, whatever the cause. Not thread-safe.</summary>
internal sealed class ClientConditions
{
    /// <summary>The least rise of a share, and the requests that a minute needs to have a share.</summary>
    private const double LeastRise = 0.1, LeastRequests = 200;

    /// <summary>After this long, the new level is the usual one.</summary>
    private static readonly TimeSpan Remembered = TimeSpan.FromHours(6);

    /// <summary>A trouble that returns after this long is a new one.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(5);

    // The past would otherwise catch up with a lasting trouble, and end it.
    private readonly Dictionary<(string, ConditionRule), (Level Usual, DateTimeOffset Since, DateTimeOffset SeenAt)> risen = [];

    private readonly Queue<(NodeId Node, DateTimeOffset At, MemoryExplanation Memory)> memories = [];

    /// <summary>Continues a stored condition after a restart, which has erased the past that it rose from.</summary>
    public void Resume(IncidentCondition stored, DateTimeOffset now)
    {
        if (stored.UsualShare is { } share)
        {
            risen[(stored.Subject, ConditionTable.Of(stored.Kind))] = (new Level(share, 0), now, now);
        }
    }

    /// <param name="now">Real time.</param>
    public IEnumerable<Condition> Observe(FleetNode node, IReadOnlyList<ClientSample> samples, DateTimeOffset now)
    {
        risen.Where(entry => now - entry.Value.Since > Remembered).ToList().ForEach(entry => risen.Remove(entry.Key));
        RememberMemory(node, now);
        var (name, minutes) = (node.Member.Name, samples.ToLookup(sample => (int)(now - sample.To).TotalMinutes));
        (Level Usual, Level Now)? Find(ConditionRule rule, Func<ClientSample, (double? Bad, double All)> count) =>
            RiseOf((name, rule), LevelOf(minutes[0], count), minutes.Where(m => m.Key > 0).Select(m => LevelOf(m, count)), now);

        if (Find(ConditionTable.ErrorsRose, Errors) is { } errors && !node.Problems.Any(RefusesCommands))
        {
            var evidence = $"About {Words.Percent(errors.Now.Share)} of its commands fail, up from {Words.Percent(errors.Usual.Share)}.";
            yield return ConditionTable.ErrorsRose.On(name, $"Clients fail on {name}", evidence) with
            {
                Cause = CauseOfErrors(minutes[0]),
                UsualShare = errors.Usual.Share,
            };
        }

        if (minutes[0].Average(sample => sample.Figures.EvictionsPerSecond) is > 0 and var evictions
            && Find(ConditionTable.HitsFell, sample => ((1 - sample.Figures.HitRatio) * sample.Lookups, sample.Lookups)) is { } misses)
        {
            var evidence = $"It is {Words.Percent(1 - misses.Now.Share)}, down from {Words.Percent(1 - misses.Usual.Share)}, and "
                + $"{Words.Number(evictions)} keys are evicted a second. {ConditionTable.HitsFell.Remedy}";
            yield return ConditionTable.HitsFell.On(name, $"The hit rate of {name} has fallen", evidence) with
            {
                Cause = Displacer(node),
                UsualShare = misses.Usual.Share,
            };
        }
    }

    // These errors have conditions of their own.
    private static bool RefusesCommands(NodeProblem problem) => problem.Impact == Impact.Outage
        || problem.Kind == ConditionTable.ClientErrors.Kind || problem.Kind == ConditionTable.ReplicaErrors.Kind
        || problem.Kind == ConditionTable.MemoryErrors.Kind;

    private static string CauseOfErrors(IEnumerable<ClientSample> samples)
    {
        var counts = samples.Select(sample => sample.MainError).OfType<ErrorCount>().ToLookup(error => error.Code, error => error.Count);
        return counts.MaxBy(code => code.Sum()) is { } main && 2 * main.Sum() > samples.Sum(sample => Errors(sample).Bad)
            ? $"Cause: most of them get the error {main.Key}. The clients' logs have its text."
            : $"{IncidentText.UnknownCause} Ruled out: its memory, disk and cluster state. {ConditionTable.ErrorsRose.Remedy}";
    }

    // A refused command counts as no call.
    private static (double? Bad, double All) Errors(ClientSample sample) => (
        sample.Seconds * sample.Figures.ErrorsPerSecond,
        sample.Seconds * Math.Max(sample.Figures.CommandsPerSecond, sample.Figures.ErrorsPerSecond ?? 0));

    private static Level? LevelOf(IEnumerable<ClientSample> samples, Func<ClientSample, (double? Bad, double All)> count)
    {
        var (bad, all, seconds) = (0.0, 0.0, 0.0);
        foreach (var sample in samples)
        {
            if (count(sample) is ({ } own, var requests))
            {
                (bad, all, seconds) = (bad + own, all + requests, seconds + sample.Seconds);
            }
        }

        return all >= LeastRequests ? new Level(bad / all, bad / seconds) : null;
    }

    private void RememberMemory(FleetNode node, DateTimeOffset now)
    {
        while (memories.TryPeek(out var oldest) && now - oldest.At > TimeSpan.FromHours(1))
        {
            memories.Dequeue();
        }

        if (node.Account?.Memory is { } memory && memory.Causes.Any(part => part.Name is not null)
            && !memories.Any(known => known.Node == node.Id && now - known.At < TimeSpan.FromMinutes(10)))
        {
            memories.Enqueue((node.Id, now, memory));
        }
    }

    // A flood can be complete long before its effect has lasted, so its present growth says nothing.
    private string Displacer(FleetNode node)
    {
        if ((memories.FirstOrDefault(known => known.Node == node.Id).Memory, node.Account?.Memory) is not ({ } before, { } after))
        {
            return IncidentText.UnknownCause;
        }

        long Gain(MemoryCause part) => part.Bytes - before.Causes.Where(c => (c.Kind, c.Name) == (part.Kind, part.Name)).Sum(c => c.Bytes);
        var grown = after.Causes.Where(part => part.Name is not null || part.Kind == MemoryKind.ClientBuffers).MaxBy(Gain);
        return grown is not null && Gain(grown) > 2 * LeastRise * after.UsedBytes
            ? $"Cause: about {Words.Bytes(Gain(grown))} more for {grown.Summary} than before."
            : $"{IncidentText.UnknownCause} Ruled out: a prefix, a big key or client buffers that took a fifth of the memory.";
    }

    private (Level Usual, Level Now)? RiseOf((string, ConditionRule) key, Level? current, IEnumerable<Level?> past, DateTimeOffset now)
    {
        if (current is not { Share: >= LeastRise })
        {
            return null;
        }

        // The lower quartile, so that a gradual rise does not drag its own baseline along.
        var levels = past.OfType<Level>().OrderBy(level => level.Share).ToList();
        var usual = risen.TryGetValue(key, out var known) ? known.Usual : levels.ElementAtOrDefault((levels.Count - 1) / 4);

        // The share alone also rises when a hot key, which always hits, cools down or moves away.
        if (usual is null || current.Share < usual.Share + LeastRise || current.PerSecond < (1 + LeastRise) * usual.PerSecond)
        {
            return null;
        }

        risen[key] = (usual, now - known.SeenAt < Pause ? known.Since : now, now);
        return (usual, current);
    }

    private sealed record Level(double Share, double PerSecond);
}
