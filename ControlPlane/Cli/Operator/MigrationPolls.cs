using System.Text.Json;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>The waits of "migrations". A migration has succeeded once it commits: the rollback window is not waited for.</summary>
internal static class MigrationPolls
{
    /// <summary>Follows a migration, and the further attempts that the cluster makes at the same move.</summary>
    public static Func<Task<WaitState>> UntilCommitted(Invocation run, ulong id) => async () =>
    {
        var json = await run.GetAsync($"migrations/{id}");
        var status = json.Read<MigrationRow>().Status;
        id = status.RetriedBy == 0 ? id : status.RetriedBy;
        return State(json, status, status.Phase.IsCommitted() ? ExitCodes.Ok : HasFailed(status) ? ExitCodes.Failed : null);
    };

    public static Func<Task<WaitState>> UntilCancelled(Invocation run, ulong id) => async () =>
    {
        var json = await run.GetAsync($"migrations/{id}");
        var status = json.Read<MigrationRow>().Status;
        return State(json, status, status.Phase.IsCommitted() ? ExitCodes.Failed : status.Phase.IsEnded() ? ExitCodes.Ok : null);
    };

    /// <summary>Follows all migrations, and the plans that will start more. Migrations that had finished before do not count.</summary>
    public static Func<Task<WaitState>> UntilIdle(Invocation run)
    {
        HashSet<ulong>? finishedBefore = null;
        var seen = new SortedDictionary<ulong, (JsonElement Json, MigrationStatus Status)>();
        return async () =>
        {
            // Plans first: a plan that has ended starts no migration that the second list could miss.
            var plans = (await run.Api.ListAsync("plans?state=going", run.Cancellation)).Read<PlanSummary[]>()
                .Where(plan => plan.State != PlanState.Scheduled).ToList();
            var all = (await run.Api.ListAsync("migrations", run.Cancellation)).EnumerateArray()
                .Select(json => (Json: json, json.Read<MigrationRow>().Status)).ToList();
            finishedBefore ??= [.. all.Select(row => row.Status).Where(status => !status.Phase.TakesPlace()).Select(status => status.Id)];
            foreach (var row in all.Where(row => !finishedBefore.Contains(row.Status.Id)))
            {
                seen[row.Status.Id] = row;
            }

            var active = all.Select(row => row.Status).Where(status => status.Phase.TakesPlace()).OrderBy(status => status.Id).ToList();
            var failed = seen.Values.Count(row => HasFailed(row.Status));
            return new WaitState(
                [.. plans.Select(PlanViews.Progress), .. active.Select(MigrationViews.Progress)],
                seen.Values.Select(row => row.Json),
                plans.Count + active.Count > 0 ? null : failed > 0 ? ExitCodes.Failed : ExitCodes.Ok,
                seen.Count == 0 ? "No migration is running."
                    : $"{seen.Values.Count(row => row.Status.Phase.IsCommitted())} committed, {failed} cancelled or rolled back.");
        };
    }

    private static bool HasFailed(MigrationStatus status) =>
        status is { Phase: MigrationPhase.Aborted or MigrationPhase.RolledBack, RetriedBy: 0 };

    private static WaitState State(JsonElement json, MigrationStatus status, int? exitCode)
    {
        var item = MigrationViews.Progress(status);
        var isSelfEvident = status.Phase.IsCommitted() && status.Verification is null;
        var why = isSelfEvident ? null : status.Log.LastOrDefault(entry => entry.Reason.Length > 0)?.Reason;
        return new WaitState([item], json, exitCode, $"{item.Name}: {item.State}{(why is null ? "" : $" ({why})")}");
    }
}
