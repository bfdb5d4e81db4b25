using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>A resize by the cluster's owner: one call, and then only watching. A restart does not repeat the call.</summary>
internal sealed class OwnerSteps(IFleet fleet, IClusterOwner owner, ScalingJournal journal, ScalingOptions options, TimeProvider realTime)
    : IResizeSteps, IDisposable
{
    private Watch? watch;

    public Task<Resize> BeginAsync(Resize idle, StoredPlan plan, CancellationToken cancellation) =>
        Task.FromResult(idle with { Step = ResizeStep.Calling });

    public async Task<StepResult> TurnAsync(Resize resize, StoredPlan plan, CancellationToken cancellation)
    {
        var (state, now, wanted) = (fleet.State, realTime.GetUtcNow(), plan.Plan.Resize!);
        if (resize.Step == ResizeStep.Calling && !plan.State.IsEnded())
        {
            // The data may have grown since the proposal, and the owner cannot be stopped.
            if (OwnerScaleIn.WhyNot(state, wanted.To, options.OwnerSpreadsSlots) is { } obstacle)
            {
                return new(resize.Fail(obstacle)) { IsLast = true };
            }

            var next = resize.Enter(ResizeStep.Watching, now);
            await journal.SaveAsync(journal.Record with { Active = next });
            watch = new Watch(state.Map.Epoch, now);
            watch.Call = owner.ResizeAsync(wanted.To, watch.GiveUp.Token);
            return new(next);
        }

        if (resize.Step != ResizeStep.Watching)
        {
            return new(resize) { IsLast = true };
        }

        // A stopped plan is watched to its end too. The owner cannot be stopped, and no other resize may overlap with it.
        watch ??= new Watch(state.Map.Epoch, now) { HasChanged = true };
        watch.Note(state.Map.Epoch, now);
        int[] counts = [.. state.Map.Owners.Index().GroupBy(segment => segment.Item)
            .Select(owned => owned.Sum(segment => state.Layout.SlotsOf(new SegmentId((ushort)segment.Index)).Count))];
        var quiet = state.AnsweredAt!.Value - watch.QuietFrom;
        var verdict = new OwnerProgress(wanted, counts, now - resize.Since, now - watch.ChangedAt, quiet)
        {
            IsResharding = state.IsResharding,
            HasChanged = watch.HasChanged,
            IsCommandRunning = !watch.HasEnded,
            CommandFailure = watch.HasEnded ? await watch.Call : null,
        }.Judge(TimeSpan.FromSeconds(options.DeadlineSeconds));
        if (verdict is { Reason: not null, Failure: null })
        {
            return new(resize, verdict.Reason);
        }

        await watch.GiveUp.CancelAsync();
        await watch.Call;
        return new(verdict.Failure is { } kind ? resize.Fail(verdict.Reason!, kind) : resize) { IsLast = true };
    }

    public Task<ScalingRecord> SettleAsync(Resize resize, ScalingRecord record, CancellationToken cancellation)
    {
        Dispose();
        return Task.FromResult(record);
    }

    public void Dispose()
    {
        watch?.GiveUp.Dispose();
        watch = null;
    }

    private sealed class Watch(ulong epoch, DateTimeOffset start)
    {
        public CancellationTokenSource GiveUp { get; } = new();

        public Task<string?> Call { get; set; } = Task.FromResult<string?>(null);

        public bool HasEnded { get; private set; }

        public bool HasChanged { get; set; }

        public DateTimeOffset ChangedAt { get; private set; } = start;

        public DateTimeOffset QuietFrom { get; private set; } = start;

        public void Note(ulong seen, DateTimeOffset now)
        {
            if (seen != epoch)
            {
                (epoch, HasChanged, ChangedAt, QuietFrom) = (seen, true, now, now);
            }

            if (!HasEnded && Call.IsCompleted)
            {
                (HasEnded, QuietFrom) = (true, now);
            }
        }
    }
}
