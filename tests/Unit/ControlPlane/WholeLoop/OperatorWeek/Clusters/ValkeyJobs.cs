using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Clusters;

/// <summary>Runs the product's rules for jobs as <see cref="MoveDriver"/> does, but returns the commands.</summary>
internal static class ValkeyJobs
{
    public const int BytesPerKey = 4000;

    public const int SlotsPerSegment = Slot.Count / WeekShape.Segments;

    public static List<int> SegmentsIn(SlotSet slots) =>
        [.. slots.Ranges.SelectMany(r => Enumerable.Range(r.First / SlotsPerSegment, (r.Last - r.First + 1) / SlotsPerSegment))];

    /// <summary>Returns the jobs to cancel.</summary>
    public static Task<List<JobCancel>> FollowAsync(RedisFleet fleet) => fleet.UpdateAsync((ledger, view) =>
    {
        static JobCounts Counts(SlotJob job) => new(0, job.Keys) { Sample = new(job.Keys, null) };
        var steps = ledger.Jobs.Select(job =>
            new JobFollower(job, view, fleet.Policy, ledger.Record.Halt, Counts(job[0].Job!)).Run()).ToList();
        return (ledger.With(steps.SelectMany(step => step.Moves)), steps.Select(step => step.Cancel).OfType<JobCancel>().ToList());
    });

    public static async Task<Schedule> ScheduleAsync(WeekPlane plane, WeekShape shape)
    {
        var fleet = plane.Get<RedisFleet>();
        var gate = await MoveDriver.GateAsync(plane.Get<PlanGates>(), fleet.Ledger!, default);
        return await fleet.UpdateAsync((ledger, view) =>
        {
            var sizes = ledger.Open.ToDictionary(move => move.Id, move => SizeOf(shape.BytesOf(move.Segment.Value)));
            var next = new JobScheduler(ledger, view, fleet.Policy, sizes, id => shape.BytesOf(id.Value)) { WhyHeld = gate }.Run();
            return (next.Ledger, next);
        });
    }

    private static MoveSize SizeOf(long bytes) => new(bytes / BytesPerKey, bytes);
}
