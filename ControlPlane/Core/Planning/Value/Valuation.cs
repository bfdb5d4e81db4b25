using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Value;

/// <summary>What some changes would do, in <see cref="SlowSeconds"/>.</summary>
/// <param name="Saved">The harm that they save on their sources, less what they add on their targets.</param>
/// <param name="Added">What they add on their targets.</param>
/// <param name="Rank">What chooses among changes that pay: it also prefers even load, and relief that alone would justify no move.</param>
/// <param name="DiskRank">The part of the rank that comes from disk I/O.</param>
/// <param name="Filled">A node that they would make full now, which no saving justifies; otherwise null.</param>
internal readonly record struct Worth(double Saved, double Added, double Rank, double DiskRank, Harm? Filled);

/// <summary>
/// The value of a placement: the harm that it saves over all scenarios of the <see cref="Demand"/>, less the price of its changes. Moves
/// under way count as done. Immutable, but not safe for concurrent use, since it reuses buffers.
/// </summary>
internal sealed class Valuation
{
    /// <summary>The price of any plan, so that a short, mild excess moves nothing.</summary>
    public const double PlanPrice = 20;

    private readonly Shared shared;
    private readonly float[]?[] loads;

    private Valuation(Shared shared, Evaluation placement, float[]?[] loads, double saved) =>
        (this.shared, Placement, this.loads, Saved) = (shared, placement, loads, saved);

    public Evaluation Placement { get; }

    /// <summary>The valuation without any change.</summary>
    public Valuation Baseline => new(shared, Placement.Baseline, new float[]?[loads.Length], 0);

    /// <summary>The harm that the changes save.</summary>
    public double Saved { get; }

    /// <summary>The price of the changes, without that of a plan.</summary>
    public double Price => PriceOf(Placement.Baseline, [.. Placement.Changes]);

    /// <summary>A plan is worth making if this is positive.</summary>
    public double Value => Placement.Changes.IsEmpty ? 0 : Saved - Price - PlanPrice;

    /// <summary>Whether the nodes together serve more than their CPU limits allow.</summary>
    public bool IsClusterOver => shared.IsClusterOver;

    /// <summary>The subjects whose load the changes alter.</summary>
    public IEnumerable<Exposure> Changed => Placement.Model.Subjects.Where(subject => loads[subject.Index] is not null).Select(ExposureOf);

    /// <param name="isPlanned">See <see cref="Demand"/>.</param>
    public static Valuation Of(Evaluation baseline, PlanningOptions options, bool isPlanned = false) =>
        new(new Shared(baseline, new Demand(baseline, options, isPlanned), options), baseline, new float[]?[baseline.Model.Subjects.Length],
            0);

    /// <summary>The value of a plan that exists.</summary>
    public static Valuation Of(Plan plan, PlanningInput input, PlanningOptions options)
    {
        var before = Evaluation.Of(input);
        return Of(before, options, isPlanned: true).With(before.With(plan.Moves, plan.Transfers).Changes);
    }

    public Exposure ExposureOf(Subject subject) => shared.ExposureOf(subject);

    /// <summary>Do not modify.</summary>
    public float[] LoadsOf(Subject subject) => loads[subject.Index] ?? ExposureOf(subject).Baseline;

    public double PriceOf(Evaluation placement, ReadOnlySpan<Change> changes) => shared.Price.Of(placement, changes);

    /// <summary>The harm that further moves could save on a subject.</summary>
    public double Relievable(Subject subject) => subject.IsLimited ? ExposureOf(subject).Relievable(LoadsOf(subject)) : 0;

    /// <summary>Whether a subject is still over its limit in a scenario that a plan may be made for.</summary>
    public bool IsOverloaded(Subject subject) => ExposureOf(subject) is var exposure
        && Enumerable.Range(0, exposure.Scenarios.Length).Any(k => exposure.IsReason(k) && exposure.Ratio(LoadsOf(subject), k) > 1 + 1e-6);

    /// <summary>Whether a node's CPU is full by the latest measurement, with the changes or before them.</summary>
    public bool IsFull(Subject cpu, bool atStart = false) =>
        cpu.IsLimited && (atStart ? ExposureOf(cpu).Baseline : LoadsOf(cpu))[0] > PlanLimits.Full * cpu.Capacity;

    /// <summary>The first node that the changes make full now; otherwise null.</summary>
    public Harm? Filled() => Changed.Select(exposure => FilledBy(exposure, LoadsOf(exposure.Subject)))
        .FirstOrDefault(harm => harm is not null);

    /// <param name="choice">See <see cref="Evaluation.Choices"/>.</param>
    public Valuation With(IEnumerable<Change> changes, TargetChoice? choice = null)
    {
        // A transfer takes along the segments that its shard has by then.
        var next = this;
        foreach (var change in changes)
        {
            var (worth, changed) = (next.Try([change]), next.loads.ToArray());
            shared.Touched.ForEach(subject => changed[subject.Index] = [.. shared.Buffers[subject.Index]!]);
            next = new Valuation(shared, next.Placement.With([change], choice), changed, next.Saved + worth.Saved);
        }

        return next;
    }

    /// <summary>Evaluates changes without making them.</summary>
    /// <param name="changes">Only moves or only transfers, each of another segment or shard.</param>
    public Worth Try(ReadOnlySpan<Change> changes)
    {
        shared.Touched.Clear();
        foreach (var change in changes)
        {
            Apply(change);
        }

        var worth = default(Worth);
        foreach (var subject in shared.Touched)
        {
            var (exposure, after) = (ExposureOf(subject), shared.Buffers[subject.Index]!);
            var (saved, rank) = exposure.Compare(LoadsOf(subject), after);
            var filled = after[0] > LoadsOf(subject)[0] ? FilledBy(exposure, after) : null;
            worth = new(
                worth.Saved + saved, worth.Added + Math.Max(0, -saved), worth.Rank + rank,
                worth.DiskRank + (subject.Resource == NodeResource.Disk ? rank : 0), worth.Filled ?? filled);
        }

        return worth;
    }

    /// <summary>What moves would save on a target that passed all its other load on; negative if they alone overload it.</summary>
    public double SavedOnEmptiedTarget(Change[] moves) =>
        Placement.Model.SubjectsOf(moves[0].To).Where(subject => subject.IsLimited).Select(ExposureOf).Sum(exposure =>
        {
            var alone = exposure.FixedLoads();
            Array.ForEach(moves, move => exposure.Add(alone, Placement.RoleOf(exposure.Subject, move.To), move.Item, 1));
            return exposure.Compare(LoadsOf(exposure.Subject), alone).Saved;
        });

    private Harm? FilledBy(Exposure exposure, float[] after)
    {
        var (node, before) = (exposure.Subject, exposure.Baseline);
        bool Exceeds(int scenario, double most) => after[scenario] > Math.Max(most, (1 + 1e-5) * before[scenario]);
        if (!node.IsNode)
        {
            return null;
        }

        // Copying takes CPU too, so a node is filled only half as far if it, or the whole cluster, is already over its limit.
        var full = PlanLimits.Full * node.Capacity;
        if (Exceeds(0, before[0] > node.Limit || shared.IsClusterOver ? (node.Limit + full) / 2 : full))
        {
            return new Harm(node, 0, after[0]);
        }

        // A saturated source serves less than its clients ask for, and the target would get the rest.
        var present = exposure.RangeOf(ScenarioKind.Present).Start.Value;
        return node.Resource is null && Exceeds(present, node.Capacity) ? new Harm(node, 0, after[present]) : null;
    }

    private void Apply(Change change)
    {
        var model = Placement.Model;
        if (change.IsTransfer)
        {
            foreach (var segment in Placement.SegmentsOf(change.Item))
            {
                foreach (var (from, to) in model.Resources[change.From].Zip(model.Resources[change.To]))
                {
                    Add(from, LoadRole.Lead, segment, -1);
                    Add(from, LoadRole.Follow, segment, 1);
                    Add(to, LoadRole.Follow, segment, -1);
                    Add(to, LoadRole.Lead, segment, 1);
                }
            }

            return;
        }

        ReadOnlySpan<(int, int)> ends = [(change.To, 1), (change.From, -1)];
        foreach (var (shard, sign) in change.To == Change.Nowhere ? ends[1..] : ends)
        {
            Add(model.Subjects[shard], LoadRole.Lead, change.Item, sign);
            foreach (var node in model.Holders[shard])
            {
                foreach (var subject in model.Resources[node])
                {
                    Add(subject, Placement.RoleOf(subject, shard), change.Item, sign);
                }
            }
        }
    }

    private void Add(Subject subject, LoadRole role, int segment, int sign)
    {
        if (!subject.IsLimited)
        {
            return;
        }

        var buffer = shared.Buffers[subject.Index] ??= new float[LoadsOf(subject).Length];
        if (!shared.Touched.Contains(subject))
        {
            shared.Touched.Add(subject);
            LoadsOf(subject).CopyTo(buffer, 0);
        }

        ExposureOf(subject).Add(buffer, role, segment, sign);
    }

    private sealed class Shared(Evaluation baseline, Demand demand, PlanningOptions options)
    {
        private readonly Exposure?[] exposures = new Exposure?[baseline.Model.Subjects.Length];
        private bool? isClusterOver;

        public bool IsClusterOver => isClusterOver ??= baseline.Model.Resources.Select(node => node[0]).Where(cpu => cpu.IsLimited)
            .Sum(cpu => ExposureOf(cpu).Baseline[0] - cpu.Limit) > 0;

        public CopyPrice Price { get; } = new(baseline.Model, options);

        public float[]?[] Buffers { get; } = new float[]?[baseline.Model.Subjects.Length];

        public List<Subject> Touched { get; } = [];

        public Exposure ExposureOf(Subject subject) => exposures[subject.Index] ??= new(subject, demand.Of(subject), baseline, options);
    }
}
