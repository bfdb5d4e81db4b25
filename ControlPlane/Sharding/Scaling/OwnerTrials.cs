using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>Estimates a resize by the cluster's owner, which chooses the servers and splits the slots evenly.</summary>
internal sealed class OwnerTrials(ScalingOptions options) : IResizeTrials
{
    public string Caveat => "The owner starts the servers, so ShardConsole cannot compare them with the members.";

    public Task<ResizeSituation> CompleteAsync(ResizeSituation situation, CancellationToken cancellation) => Task.FromResult(situation with
    {
        Facts = situation.Facts with
        {
            AdviceOnly = null,
            IsOwnerBusy = situation.Basis.State.IsResharding,
            Removable = Removable(situation),
        },
    });

    public Task<(ResizeTrial? Trial, string? Obstacle)> RunAsync(
        ResizeSituation situation, SizeChange change, CancellationToken cancellation)
    {
        var (facts, board) = (situation.Facts, situation.Basis.Board);
        if (change.To < change.From && !facts.Steps[0].Tolerates(change.To))
        {
            return Task.FromResult<(ResizeTrial?, string?)>(
                (null, $"No primary is removed: an even split over {CapacityText.Primaries(change.To)} would probably overload one."));
        }

        if (WhyNoMemory(situation, change.To) is { } obstacle)
        {
            return Task.FromResult<(ResizeTrial?, string?)>((null, obstacle));
        }

        var moved = Math.Abs(change.To - change.From) / (double)Math.Max(change.From, change.To);
        var confidence = board.Shards.Sum(shard => shard.Confidence * (shard.Peak + 1e-9)) / board.Shards.Sum(shard => shard.Peak + 1e-9);
        var resize = new PlanResize(change.From, change.To, situation.Basis.Replicas, [], (int)Math.Ceiling(moved * board.Map.SegmentCount))
        {
            ByOwner = true,
        };
        var findings = new PlanFindings((long)(moved * facts.DataBytes), null, null, 0, 0, confidence, null, null, [], [], "");
        return Task.FromResult<(ResizeTrial?, string?)>((new ResizeTrial(resize, findings with { PlannedUntil = change.Until }), null));
    }

    // At least one, so that the trial of a scale-in gives the reason against it.
    private int Removable(ResizeSituation situation)
    {
        var (present, count) = (situation.Facts.Size.Present, 1);
        while (count + 1 < present && WhyNoMemory(situation, present - count - 1) is null)
        {
            count++;
        }

        return count;
    }

    private string? WhyNoMemory(ResizeSituation situation, int primaries) =>
        OwnerScaleIn.WhyNot(situation.Basis.State, primaries, options.OwnerSpreadsSlots);
}
