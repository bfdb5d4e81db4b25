using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.NodeAgent.State.Machines.Meta;

/// <summary>The life of a migration in the meta group's log.</summary>
internal sealed partial class MetaMachine
{
    private const string Cluster = "cluster";

    private MetaResult Begin(BeginMigration command, ulong index)
    {
        var known = State.Migrations.Values.Concat(State.Ended).Where(m => m.PlanHash == command.PlanHash && m.MoveNumber == command.MoveNumber).MaxBy(m => m.Id);
        if (known is not null)
        {
            return new MetaResult(Accepted(known.Id), [], false);
        }

        if (WhyNotBegin(State, command.Segment, command.From, command.To) is { } refusal)
        {
            return new MetaResult(refusal, [], false);
        }

        var record = new MigrationRecord(index, command.PlanHash, command.MoveNumber, command.Segment, command.From, command.To)
            .Enter(MigrationPhase.Preparing, command.UnixMs, command.By, index, command.Reason);
        return Put(record);
    }

    /// <summary>Why a migration cannot begin in a state; null: it can. Also for asking before proposing.</summary>
    public static MetaAnswer? WhyNotBegin(MetaState state, SegmentId segment, ShardId from, ShardId to)
    {
        static MetaAnswer No(string error, string detail) => new(false, 0, error, detail);
        if (segment.Value >= state.Map.SegmentCount)
        {
            return No("not-owner", $"Segment {segment} is outside 0..{state.Map.SegmentCount - 1}.");
        }

        if (from == to)
        {
            return No("same-shard", $"Segment {segment} cannot move from {from} to the same shard. Choose another target.");
        }

        if (state.Map.Find(to) is null)
        {
            return No("unknown-shard", $"The target {to} is not in the shard map (epoch {state.Map.Epoch}).");
        }

        if (state.BirthOf(to) is not null)
        {
            return No("not-born", $"The target {to} is a new shard that does not have all of its replicas yet. Retry when it does.");
        }

        if (state.Retiring.Contains(to))
        {
            return No("retiring", $"The target {to} is being removed with its node. Choose another target, or cancel the drain.");
        }

        if (state.Map.OwnerOf(segment) != from)
        {
            return No("not-owner", $"Segment {segment} belongs to {state.Map.OwnerOf(segment)}, not {from} (map epoch {state.Map.Epoch}). Recompute the plan.");
        }

        if (state.Migrations.Values.FirstOrDefault(m => m.Segment == segment && !m.IsOver) is { } other)
        {
            return No("segment-under-way", other.Phase == MigrationPhase.Retaining
                ? $"Segment {segment} is in the rollback window of migration {other.Id}. End that window or roll the migration back first."
                : $"Segment {segment} is being moved by migration {other.Id} ({other.Phase}). Wait for it, or cancel it.");
        }

        if (state.Halted)
        {
            return No("halted", $"Rebalancing is paused by {state.HaltedBy}. Resume it first.");
        }

        return state.Migrations.Count >= MaxMigrations
            ? No("limit", $"The cluster tracks {state.Migrations.Count} migrations; the limit is {MaxMigrations}. Wait for some to finish.")
            : null;
    }

    private MetaResult On(ulong migration, Func<MigrationRecord, MetaResult> change)
    {
        if (State.Migrations.TryGetValue(migration, out var record))
        {
            return change(record);
        }

        return State.Find(migration) is { } ended
            ? TooLate(ended, "it has ended")
            : Refused(migration, "unknown-migration", $"There is no migration {migration}. Finished migrations are retained for 30 days.");
    }

    private MetaResult Admit(MigrationRecord record, AdmitMigration command, ulong index) =>
        !record.IsOpen || record.Admitted ? TooLate(record, "it has already started or ended")
        : State.Halted ? Refused(record.Id, "halted", $"Rebalancing is paused by {State.HaltedBy}.")
        : State.WhyNoPlace(record) is { } full ? Refused(record.Id, "limit", full)
        : Put((record with { Admitted = true }).Note(command.UnixMs, Cluster, index, "A concurrency slot is free"));

    private MetaResult Imported(MigrationRecord record, NoteImporting command, ulong index) => record.Phase != MigrationPhase.Preparing || !record.Admitted
        ? TooLate(record, "it is not preparing")
        : Put(record.Enter(MigrationPhase.Shadowing, command.UnixMs, Cluster, index, $"{record.To} has started receiving data"));

    private MetaResult Verify(MigrationRecord record, NoteVerified command, ulong index) => record.Phase != MigrationPhase.Shadowing
        ? TooLate(record, "it is not shadowing")
        : Put((record with { Verified = true }).Enter(MigrationPhase.Verifying, command.UnixMs, Cluster, index, "All bucket digests match"));

    private MetaResult CutOver(MigrationRecord record, AllowCutOver command, ulong index) =>
        State.Halted ? Refused(record.Id, "halted", $"Rebalancing is paused by {State.HaltedBy}.")
        : !rules.MayCutOver(record) ? TooLate(record, "its copy is not verified, or it is paused")
        : Put((record with { Copied = command.Copied }).Enter(MigrationPhase.CuttingOver, command.UnixMs, Cluster, index, "The target has caught up"));

    private MetaResult Commit(MigrationRecord record, CommitMigration command, ulong index)
    {
        if (!rules.MayCommit(record, command.ReadyIndex))
        {
            return TooLate(record, "it is not cutting over, or the target is not ready");
        }

        var map = State.Map.Apply(new SegmentMoved(record.Segment, record.To, record.Log[0].Reason));
        State = State with { Map = map };
        var result = Put((record with { Epoch = map.Epoch }).Enter(
            MigrationPhase.Retaining, command.UnixMs, Cluster, index, $"{record.To} owns the segment as of epoch {map.Epoch}; it was ready at index {command.ReadyIndex}"));
        return result with { MapChanged = true };
    }

    private MetaResult Activated(MigrationRecord record, NoteActivated command, ulong index) => record.Phase != MigrationPhase.Retaining || record.ActivatedUnixMs != 0
        ? TooLate(record, "it is not waiting for the target")
        : Put((record with { ActivatedUnixMs = command.UnixMs }).Note(command.UnixMs, Cluster, index, $"{record.To} is serving the segment"));

    private MetaResult Finish(MigrationRecord record, FinishMigration command, ulong index) => !rules.MayFinish(record)
        ? TooLate(record, "the target has not reported that it is serving, or the migration has ended")
        : Put(record.Enter(MigrationPhase.Cleaning, command.UnixMs, command.By, index, command.Reason));

    /// <summary>One entry ends the retention of a migration and begins its rollback, which has the id of the entry; a Done that comes later finds nothing to end.</summary>
    private MetaResult Return(MigrationRecord record, RollBack command, ulong index)
    {
        if (record.RolledBackBy != 0)
        {
            return new MetaResult(Accepted(record.RolledBackBy), [], false);
        }

        if (record.Base != 0)
        {
            return Refused(record.Id, "not-retained", $"Migration {record.Id} is itself the rollback of {record.Base}. Move the segment with a new plan.");
        }

        if (!rules.MayRollBack(record))
        {
            return record.Phase == MigrationPhase.Retaining || record.IsOpen
                ? Refused(record.Id, "not-retained", $"Migration {record.Id} is {record.Phase}: its target is not serving yet. {(record.IsOpen ? "Cancel it instead." : "Retry shortly.")}")
                : TooLate(record, "its rollback window has ended; move the segment back with a new plan");
        }

        if (State.Halted)
        {
            return Refused(record.Id, "halted", $"Rebalancing is paused by {State.HaltedBy}. Resume it first.");
        }

        var reason = command.Reason.Length == 0 ? $"Rolls back migration {record.Id}" : $"Rolls back migration {record.Id}: {command.Reason}";
        var undone = (record with { RolledBackBy = index }).Enter(MigrationPhase.RollingBack, command.UnixMs, command.By, index, reason);
        var back = new MigrationRecord(index, $"rollback:{record.Id}", 1, record.Segment, record.To, record.From) { Base = record.Id, Admitted = true }
            .Enter(MigrationPhase.Preparing, command.UnixMs, command.By, index, reason);
        State = State with { Migrations = State.Migrations.SetItem(undone.Id, undone).SetItem(back.Id, back) };
        return new MetaResult(Accepted(back.Id), [record.From, record.To], false);
    }

    private MetaResult Abort(MigrationRecord record, AbortMigration command, ulong index) => !record.IsOpen
        ? TooLate(record, record.IsOver ? "it has ended" : "it is committed")
        : Put((record with { Paused = false }).Enter(MigrationPhase.Aborting, command.UnixMs, command.By, index, command.Reason));

    /// <summary>What is answered, and told to the shards, is the attempt that ends: its segment is closed. The next one waits for its place, as any migration that has begun.</summary>
    private MetaResult Retry(MigrationRecord record, RetryMigration command, ulong index)
    {
        if (record.Phase != MigrationPhase.CuttingOver || record.Base != 0)
        {
            return TooLate(record, "only a migration whose cut-over timed out can be retried");
        }

        var first = record.Log[0];
        var next = new MigrationRecord(index, record.PlanHash, record.MoveNumber, record.Segment, record.From, record.To) { Attempt = record.Attempt + 1, NotBeforeMs = command.NotBeforeMs }
            .Enter(MigrationPhase.Preparing, command.UnixMs, first.By, index, first.Reason)
            .Note(command.UnixMs, Cluster, index, $"Attempt {record.Attempt + 1}, after migration {record.Id}: {command.Reason}");
        State = State with { Migrations = State.Migrations.SetItem(next.Id, next) };
        return Put((record with { RetriedBy = index }).Enter(MigrationPhase.Aborting, command.UnixMs, Cluster, index, $"{command.Reason}; retried as migration {index}"));
    }

    private MetaResult Pause(MigrationRecord record, PauseMigration command, ulong index)
    {
        if (!record.IsOpen || record.Phase == MigrationPhase.CuttingOver)
        {
            return TooLate(record, "it can be paused or resumed only before the cut-over");
        }

        if (record.Paused == command.Paused)
        {
            return new MetaResult(Accepted(record.Id), [], false);
        }

        var verb = command.Paused ? "Paused" : "Resumed";
        return Put((record with { Paused = command.Paused }).Note(command.UnixMs, command.By, index, command.Reason.Length == 0 ? verb : $"{verb}: {command.Reason}"));
    }

    private MetaResult End(MigrationRecord record, NoteEnded command, ulong index)
    {
        if (!record.IsOver || (command.Shard != record.From && command.Shard != record.To))
        {
            return TooLate(record, "it has not ended, or does not involve that shard");
        }

        var next = record with
        {
            FromEnded = record.FromEnded || command.Shard == record.From,
            ToEnded = record.ToEnded || command.Shard == record.To,
            ClosedMicros = command.Shard == record.From && command.ClosedMicros > 0 ? command.ClosedMicros : record.ClosedMicros,
        };
        return next.FromEnded && next.ToEnded ? Forget(next, command.UnixMs, index) : Put(next);
    }

    private MetaResult Close(MigrationRecord record, NoteClosed command)
    {
        if (record.Epoch == 0 || record.ClosedMicros != 0 || command.Micros <= 0)
        {
            return TooLate(record, "its cut-over duration is already recorded, or it is not committed");
        }

        // Nobody acts upon it: no shard is told.
        return Put(record with { ClosedMicros = command.Micros }) with { Changed = [] };
    }

    /// <summary>Both groups have recorded the end: no entry of the migration can change anything any more.</summary>
    private MetaResult Forget(MigrationRecord record, long unixMs, ulong index)
    {
        var phase = record.Phase == MigrationPhase.Aborting ? MigrationPhase.Aborted : MigrationPhase.Done;
        var ended = record.Enter(phase, unixMs, Cluster, index, "Both shards have recorded the end");
        var kept = State.Ended;
        if (State.Migrations.TryGetValue(record.Base, out var undone))
        {
            // The end of the rollback raised both fences above it: nothing of it can change anything any more.
            kept = kept.Add(phase == MigrationPhase.Done
                ? undone.Enter(MigrationPhase.RolledBack, unixMs, Cluster, index, $"{undone.From} owns the segment again since epoch {record.Epoch}")
                : undone.Enter(MigrationPhase.Done, unixMs, Cluster, index, $"Rollback {record.Id} was cancelled; {undone.To} remains the owner"));
        }

        kept = kept.Add(ended);
        var first = 0;
        while (kept.Length - first > MaxEnded || kept[first].Log[^1].UnixMs < unixMs - RememberEndedMs)
        {
            Probe.Hit(RarePath.MigrationForgotten);
            first++;
        }

        State = State with { Migrations = State.Migrations.Remove(record.Id).Remove(record.Base), Ended = kept.RemoveRange(0, first) };
        return new MetaResult(Accepted(record.Id), [record.From, record.To], false);
    }

    private MetaResult Put(MigrationRecord record)
    {
        State = State with { Migrations = State.Migrations.SetItem(record.Id, record) };
        return new MetaResult(Accepted(record.Id), [record.From, record.To], false);
    }

    private static MetaResult TooLate(MigrationRecord record, string why) =>
        Refused(record.Id, "too-late", $"Migration {record.Id} of segment {record.Segment} is {record.Phase}: {why}.{(record.RetriedBy == 0 ? "" : $" It is retried as migration {record.RetriedBy}.")}");
}
