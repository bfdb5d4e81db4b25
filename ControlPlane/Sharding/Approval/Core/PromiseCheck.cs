using System.Runtime.InteropServices;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>The state of checking one plan's promise.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Costs">
/// Each segment's millicores per byte received and per byte sent a second when the plan started, as floats; null once the check has ended.
/// </param>
internal sealed record PromiseState(PlanPromise Promise, byte[]? Costs)
{
    /// <summary>Since when the measurement has contradicted the verdict; null while it agrees.</summary>
    public DateTimeOffset? DisputedSince { get; init; }
}

/// <summary>What a plan promised for one node, as ratios of its capacity.</summary>
/// <param name="IsInvolved">It holds a source or a target of the plan.</param>
internal readonly record struct Pledge(NodeId Node, double Before, double After, bool IsInvolved);

/// <summary>What is known of a plan that has started. Times are model time.</summary>
/// <param name="EndedAt">Null while it runs.</param>
/// <param name="DueAt">When the load that it was made for peaks.</param>
/// <param name="Until">The end of the time that its promise covers.</param>
/// <param name="IsSuperseded">A later plan has started on one of its nodes.</param>
internal sealed record PromiseTerms(
    IReadOnlyList<Pledge> Pledges, DateTimeOffset? EndedAt, DateTimeOffset DueAt, DateTimeOffset Until, bool IsSuperseded)
{
    /// <summary>The segments that it moved for their load, and the CPU from which that load has come.</summary>
    public (IReadOnlyList<int> Segments, double Millicores) Load { get; init; } = ([], 0);
}

/// <summary>The cluster as it is measured now.</summary>
/// <param name="Board">Only its map, members and limits are read.</param>
/// <param name="Traffic">Each segment's bytes received and sent a second; NaN if unknown.</param>
/// <param name="Settling">The model time that the measurement takes to follow a change.</param>
internal sealed record PromiseSample(
    DateTimeOffset Now, ScoreBoard Board, MeasuredLoad Cpu, (float In, float Out)[] Traffic, TimeSpan Settling, EpisodeLog Episodes)
{
    public ILookup<NodeId, (int Segment, LoadRole Role)> Hosted { get; } = Placement.Hosted(Board.Map, Placement.Alive(Board.Members));
}

/// <summary>
/// Compares a plan's promise with the measured load. Demand is measured as traffic, which does not depend on how the model attributes CPU
/// to segments. So a wrong forecast is no miss, and CPU that did not move with its segments is one.
/// </summary>
internal static class PromiseCheck
{
    private const int MostNodes = 50;

    /// <summary>A cause has changed when it has stayed away for this many settling times, ten minutes by default.</summary>
    private const int SettlingsToClear = 10;

    /// <summary>An estimate of this multiple of the measured load is implausible.</summary>
    private const double Implausible = 1.5;

    /// <summary>Half of an hourly forecast step. On a fast clock, a peak would be over before the measurement has settled.</summary>
    private static readonly TimeSpan HalfStep = TimeSpan.FromMinutes(30);

    public static PromiseState Begin(PromiseSample sample)
    {
        float Cost(int segment, float bytes) => CostModel.PerByte(sample.Cpu.Of(LoadRole.Lead, segment) ?? float.NaN, bytes);

        float[] costs = [.. sample.Traffic.SelectMany((bytes, segment) => new[] { Cost(segment, bytes.In), Cost(segment, bytes.Out) })];
        return new PromiseState(new PlanPromise(PromiseVerdict.Pending), MemoryMarshal.AsBytes(costs.AsSpan()).ToArray());
    }

    /// <summary>The state after a sample; the same instance if there is nothing new to store.</summary>
    public static PromiseState Next(PromiseState state, PromiseTerms terms, PromiseSample sample)
    {
        var (promise, now) = (state.Promise, sample.Now);
        if (state.Costs is null || terms.EndedAt is not { } ended)
        {
            return state;
        }

        var nodes = Compare(state, terms, sample);
        if (promise.Verdict == PromiseVerdict.Missed)
        {
            return MaybeClear(state, nodes, sample);
        }

        var hasMoved = terms.Pledges.Any(pledge => pledge.IsInvolved);
        if (terms.IsSuperseded || now > (hasMoved ? terms.Until : ended + sample.Settling))
        {
            return new(promise.Verdict == PromiseVerdict.Pending ? promise with { Verdict = PromiseVerdict.Unknown } : promise, null);
        }

        var measured = promise with { MeasuredAt = now, Nodes = [.. nodes.Take(MostNodes)] };
        if (nodes.Exists(node => node.Miss is not null))
        {
            if (state.DisputedSince is not { } since)
            {
                return state with { DisputedSince = now };
            }

            return now - since < sample.Settling ? state : new(measured with { Verdict = PromiseVerdict.Missed }, state.Costs);
        }

        state = state.DisputedSince is null ? state : state with { DisputedSince = null };
        var involved = terms.Pledges.Where(pledge => pledge.IsInvolved).Select(pledge => nodes.Find(n => n.Node == pledge.Node)).ToList();
        if (!hasMoved || involved.Contains(null))
        {
            return state;
        }

        if (!involved.TrueForAll(node => IsProven(node!)))
        {
            var isNews = promise.Verdict != PromiseVerdict.Unknown || IsHigher(measured, promise);
            var isBrief = involved.TrueForAll(node => IsProven(node!) || sample.Episodes.Of(node!.Name) is { HasLasted: false });
            return isNews && !isBrief && now - ended >= sample.Settling
                ? state with { Promise = measured with { Verdict = PromiseVerdict.Unknown } } : state;
        }

        var isSettled = now - ended >= sample.Settling && (now - terms.DueAt >= sample.Settling || now - terms.DueAt >= HalfStep);

        // The mean of a load that has just ended passes through the comfort zone, which is no success of the plan.
        double Present(int segment) => Math.Min(sample.Cpu.Present(segment), sample.Cpu.Of(LoadRole.Lead, segment) ?? 0);
        var hasLoadCome = terms.Load.Segments.Sum(Present) >= terms.Load.Millicores;
        return isSettled && hasLoadCome && IsHigher(measured, promise)
            ? new(measured with { Verdict = PromiseVerdict.Kept }, state.Costs)
            : state;
    }

    /// <summary>Ends a miss's hold on policies.</summary>
    /// <param name="by">Null if the cause has changed.</param>
    public static PromiseState Clear(PromiseState state, DateTimeOffset now, string? by) =>
        new(state.Promise with { ClearedAt = now, ClearedBy = by }, null);

    /// <summary>The nodes that are measured, the involved ones first.</summary>
    public static List<NodePromise> Compare(PromiseState state, PromiseTerms terms, PromiseSample sample)
    {
        var costs = MemoryMarshal.Cast<byte, float>(state.Costs).ToArray();
        var members = sample.Board.Members.ToDictionary(member => member.Member.Id);

        // A bulk load or a dump before the plan makes one direction look cheap, so the higher estimate counts.
        float Priced(int s) =>
            2 * s < costs.Length ? float.MaxNumber(costs[2 * s] * sample.Traffic[s].In, costs[(2 * s) + 1] * sample.Traffic[s].Out)
                : float.NaN;

        // A segment whose cost is unknown counts as it is measured now, so that it neither hides nor causes a miss.
        double CpuOf((int Segment, LoadRole Role) held) =>
            held.Role == LoadRole.Lead && Priced(held.Segment) is >= 0 and var cpu ? cpu : sample.Cpu.Of(held.Role, held.Segment) ?? 0;

        List<NodePromise> nodes =
        [
            .. from pledge in terms.Pledges.OrderByDescending(pledge => pledge.IsInvolved)
               let member = members.GetValueOrDefault(pledge.Node)
               where member is { Alive: true, Use: not null, Member.Capacity.CpuMillicores: > 0 }
               let capacity = member.Member.Capacity.CpuMillicores
               let expected = (member.BaseMillicores + member.PassingMillicores + sample.Hosted[pledge.Node].Sum(CpuOf)) / capacity
               select new NodePromise(pledge.Node, member.Member.Name, pledge.After, expected, member.Use!.CpuMillicores / capacity, null),
        ];

        // The cost of a request drifts on all nodes alike. That must not turn a small relief into a miss.
        var drift = Math.Max(0, nodes.Select(node => node.Measured - node.Expected).Order().ElementAtOrDefault((nodes.Count - 1) / 2));
        var pledges = terms.Pledges.ToDictionary(pledge => pledge.Node);
        bool IsOverloaded(NodePromise node) => pledges[node.Node].IsInvolved && sample.Episodes.Of(node.Name) is { IsOver: true };

        // A move is the only way to measure the scripts of a slot, so the next plan corrects a wrong estimate without a person.
        var isEstimate = terms.Pledges.Any(pledge => pledge.IsInvolved && members.GetValueOrDefault(pledge.Node)?.EstimatesScripts == true);
        return nodes.ConvertAll(node => node with
        {
            Miss = IsOverloaded(node) && !isEstimate ? MissOf(pledges[node.Node], node, drift) : null,
            IsImplausible = node.Expected > Math.Max(Implausible * node.Measured, node.Measured + PlanLimits.Far),
            IsOverloaded = IsOverloaded(node),
        });
    }

    // A node at or below its promise needs no estimate to show that.
    private static bool IsProven(NodePromise node) =>
        !node.IsOverloaded && (!node.IsImplausible || node.Measured <= node.Promised + PlanLimits.Margin);

    // A promise is about the peak, so the sample with the highest load stands.
    private static bool IsHigher(PlanPromise sample, PlanPromise stored) =>
        stored.Nodes.Count == 0 || sample.Nodes.Max(n => n.Measured) > stored.Nodes.Max(n => n.Measured) + PlanLimits.Margin;

    private static PromiseMiss? MissOf(Pledge pledge, NodePromise node, double drift)
    {
        var (relief, excess) = (pledge.Before - pledge.After, node.Measured - Math.Max(node.Promised, node.Expected));
        var tolerance = relief > 0 ? Math.Min(PlanLimits.Far, Math.Max(PlanLimits.Margin, relief / 2) + drift) : PlanLimits.Far;
        return excess <= tolerance ? null
            : relief > 0 ? PromiseMiss.NotRelieved : PromiseMiss.AbovePromise;
    }

    // A quiet night hides an error of the model, and does not end it. So the miss has to be gone at a demand like the one that showed it.
    private static PromiseState MaybeClear(PromiseState state, List<NodePromise> nodes, PromiseSample sample)
    {
        bool HasChanged(NodePromise then) => nodes.Find(node => node.Node == then.Node) is { } node
            ? node.Miss is null && (node.Expected > then.Expected - PlanLimits.Far)
            : sample.Board.Members.All(member => member.Member.Id != then.Node);

        var missed = state.Promise.Nodes.Where(node => node.Miss is not null).ToList();
        var hasNewLoad = missed.TrueForAll(then => nodes.Exists(n => n.Node == then.Node && n.Expected > then.Expected + PlanLimits.Far));
        if (hasNewLoad)
        {
            return Clear(state, sample.Now, null);
        }

        if (!missed.TrueForAll(HasChanged))
        {
            return state.DisputedSince is null ? state : state with { DisputedSince = null };
        }

        if (state.DisputedSince is not { } since)
        {
            return state with { DisputedSince = sample.Now };
        }

        return sample.Now - since >= SettlingsToClear * sample.Settling ? Clear(state, sample.Now, null) : state;
    }
}
