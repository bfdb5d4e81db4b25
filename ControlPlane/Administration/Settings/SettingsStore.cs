using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Administration.Settings;

/// <summary>The settings in force and all their versions. Safe for concurrent use; one change at a time.</summary>
internal sealed class SettingsStore : IDisposable
{
    /// <summary>Versions that are listed, the newest first.</summary>
    public const int MaxListed = 200;

    private readonly IDbContextFactory<ControlPlaneDb> dbs;
    private readonly AuditTrail audit;
    private readonly TimeProvider time;
    private readonly Func<FleetState> cluster;
    private readonly SemaphoreSlim one = new(1, 1);
    private volatile SettingsSnapshot now;
    private volatile SettingsRow? newest;
    private volatile DerivedThreshold? derived;
    private volatile IReadOnlyList<PolicyHold> holds = [];
    private volatile bool isInDoubt;

    /// <summary>Reads the newest version.</summary>
    /// <param name="cluster">Not the fleet itself, because a fleet depends on the settings.</param>
    public SettingsStore(
        IDbContextFactory<ControlPlaneDb> dbs, SettingsStart start, AuditTrail audit, TimeProvider time, Func<FleetState> cluster)
    {
        (this.dbs, Start, this.audit, this.time, this.cluster) = (dbs, start, audit, time, cluster);
        using var db = dbs.CreateDbContext();
        now = Snapshot(newest = db.SettingsVersions.AsNoTracking().OrderByDescending(s => s.Version).FirstOrDefault());
    }

    /// <summary>Raised after other settings are in force. Handlers must not block.</summary>
    public event Action? Changed;

    /// <summary>What holds where no version says otherwise.</summary>
    public SettingsStart Start { get; private set; }

    /// <summary>The settings in force.</summary>
    public SettingsSnapshot Now => now;

    /// <summary>Whether a version sets the threshold. Otherwise it follows the default.</summary>
    public bool IsThresholdStored => newest?.Differences.Contains("\"thresholdMillicores\":", StringComparison.Ordinal) == true;

    /// <summary>The fields of a snapshot, with their defaults.</summary>
    public IReadOnlyList<SettingField> Describe(SettingsSnapshot snapshot) =>
    [
        .. SettingsCatalog.Describe(Start.Values, snapshot.Values)
            .Select(f => f.Name == "thresholdMillicores" && !IsThresholdStored ? f with { DerivedFrom = derived?.Basis } : f),
    ];

    /// <summary>Validates new settings, also against the cluster. Returns the problems by field.</summary>
    public IReadOnlyDictionary<string, string[]> Problems(SettingsValues values)
    {
        var (stored, state) = (now.Values, cluster());
        var problems = SettingsCatalog.Problems(values, stored);
        if (problems.Count > 0)
        {
            return problems;
        }

        if (values.Servers.Select(rule => ServerTargets.Problem(rule, stored.Servers, state)).OfType<string>().FirstOrDefault() is { } idle)
        {
            return new Dictionary<string, string[]> { ["servers"] = [idle] };
        }

        var unresolved = values.Constraints.Select(rule => ConstraintTargets.Problem(rule, stored.Constraints, state)).OfType<string>();
        return unresolved.FirstOrDefault() is { } first ? new Dictionary<string, string[]> { ["constraints"] = [first] } : problems;
    }

    /// <summary>Valid settings as they would be stored: with the constraints bound to their nodes.</summary>
    public SettingsValues Bound(SettingsValues values) =>
        values with { Constraints = ConstraintTargets.Bind(values.Constraints, now.Values.Constraints, cluster()) };

    /// <summary>Replaces <see cref="SettingsSnapshot.Holds"/>. It makes no version.</summary>
    public async Task HoldPoliciesAsync(IReadOnlyList<PolicyHold> next, CancellationToken cancellation)
    {
        if (holds.SequenceEqual(next))
        {
            return;
        }

        await one.WaitAsync(cancellation);
        try
        {
            holds = next;
            now = Snapshot(newest);
        }
        finally
        {
            one.Release();
        }

        Changed?.Invoke();
    }

    /// <summary>Replaces the default threshold. It makes no version, and a stored threshold stays in force.</summary>
    public async Task DeriveThresholdAsync(DerivedThreshold threshold, CancellationToken cancellation)
    {
        await one.WaitAsync(cancellation);
        try
        {
            Start = Start with { Values = Start.Values with { ThresholdMillicores = threshold.Millicores } };
            (now, derived) = (Snapshot(newest), threshold);
        }
        finally
        {
            one.Release();
        }

        Changed?.Invoke();
    }

    /// <summary>Puts in force a version that was committed although its save failed, as when the connection breaks at that moment.</summary>
    public async Task ResolveDoubtAsync(CancellationToken cancellation)
    {
        if (!isInDoubt)
        {
            return;
        }

        await one.WaitAsync(cancellation);
        try
        {
            await using var db = await dbs.CreateDbContextAsync(cancellation);
            now = Snapshot(newest = await db.SettingsVersions.AsNoTracking().OrderByDescending(s => s.Version).FirstOrDefaultAsync(cancellation));
            isInDoubt = false;
        }
        finally
        {
            one.Release();
        }

        Changed?.Invoke();
    }

    /// <summary>Changes the settings: <paramref name="change"/> gets those in force and answers the new ones, or an outcome that refuses.</summary>
    public async Task<Outcome> ChangeAsync(
        Func<SettingsSnapshot, (SettingsValues? Values, Outcome? Refusal)> change, Actor by, string reason, long? undoes, CancellationToken cancellation)
    {
        Outcome? outcome = null;
        var saved = await EditAsync((current, _) => Task.FromResult(Edit(current)), by, reason, cancellation);
        return saved is { } version ? new Outcome(null, $"Saved settings version {version}.", Text(version)) : outcome!;

        SettingsEdit? Edit(SettingsSnapshot current)
        {
            (var values, outcome) = change(current);
            if (values is null)
            {
                return null;
            }

            if (Problems(values).FirstOrDefault() is { Value: not null } problem)
            {
                outcome = new Outcome("invalid", $"{problem.Key}: {problem.Value[0]}");
                return null;
            }

            outcome = new Outcome(null, "The settings are unchanged.", Text(current.Version));
            return new SettingsEdit(values) { Undoes = undoes };
        }
    }

    /// <summary>Saves valid settings, and the rows that <paramref name="stage"/> changes, in one transaction.</summary>
    /// <param name="stage">Gets the settings in force and the context; null saves nothing.</param>
    /// <returns>The new version; null if the settings are unchanged.</returns>
    public async Task<long?> EditAsync(
        Func<SettingsSnapshot, ControlPlaneDb, Task<SettingsEdit?>> stage, Actor by, string reason, CancellationToken cancellation)
    {
        await ResolveDoubtAsync(cancellation);
        await one.WaitAsync(cancellation);
        SettingsRow row;
        try
        {
            await using var db = await dbs.CreateDbContextAsync(cancellation);
            if (await stage(now, db) is not { } edit)
            {
                return null;
            }

            // The identity provider may know approvers who have not signed in yet.
            var isAlone = !PersonName.HasTag(by.Person) && !await db.Users.AnyAsync(u => u.Name != by.Person && !u.Disabled && u.Role != Roles.Viewer, cancellation);
            var values = Bound(edit.Values) with { LoosenedFourEyes = FourEyesRules.Binding(now.Values, edit.Values, by.Person, isAlone) };
            var changes = SettingsCatalog.Changes(now.Values, values);
            if (changes.Count == 0 && edit.StoresThreshold is { } stores && stores != IsThresholdStored)
            {
                changes = [$"thresholdMillicores: {(stores ? "stored" : "follows the default")}"];
            }

            if (changes.Count == 0)
            {
                await (edit.Others.Count > 0 ? audit.SaveWithAsync(db, edit.Others, cancellation) : Task.CompletedTask);
                return null;
            }

            // A stored threshold survives a change of other settings, also while the default happens to equal it.
            var start = edit.StoresThreshold ?? (IsThresholdStored && values.ThresholdMillicores == now.Values.ThresholdMillicores)
                ? Start.Values with { ThresholdMillicores = 0 } : Start.Values;
            row = new SettingsRow
            {
                Version = now.Version + 1, At = time.GetUtcNow(), By = by.Name, Reason = reason, Undoes = edit.Undoes, Differences = SettingsJson.Differences(start, values),
            };
            db.SettingsVersions.Add(row);
            var detail = $"{(reason.Length > 0 ? reason + ": " : "")}{string.Join("; ", changes)}";
            var entry = new AuditEntry(by.Name, edit.Undoes is null ? "settings-changed" : "settings-undone", $"version {row.Version}", detail);
            isInDoubt = true;
            await audit.SaveWithAsync(db, [entry, .. edit.Others], cancellation);
            (now, isInDoubt) = (Snapshot(newest = row), false);
        }
        finally
        {
            one.Release();
        }

        Changed?.Invoke();
        return row.Version;
    }

    /// <summary>Versions with the values that they put in force, the newest first; the last one is what held before the first change.</summary>
    public async Task<IReadOnlyList<SettingsSnapshot>> VersionsAsync(CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var rows = await db.SettingsVersions.AsNoTracking().OrderByDescending(s => s.Version).Take(MaxListed).ToListAsync(cancellation);
        return [.. rows.Select(Snapshot), .. rows.Count < MaxListed ? new[] { Snapshot(null) } : []];
    }

    /// <summary>Which versions undo which.</summary>
    public async Task<IReadOnlyDictionary<long, long?>> UndoesAsync(CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        return await db.SettingsVersions.AsNoTracking().OrderByDescending(s => s.Version).Take(MaxListed).ToDictionaryAsync(s => s.Version, s => s.Undoes, cancellation);
    }

    /// <inheritdoc/>
    public void Dispose() => one.Dispose();

    private static string Text(long version) => version.ToString(System.Globalization.CultureInfo.InvariantCulture);

    private SettingsSnapshot Snapshot(SettingsRow? row)
    {
        var values = row is null ? Start.Values : SettingsJson.Merge(Start.Values, row.Differences);
        return new SettingsSnapshot(row?.Version ?? 0, row?.At, row?.By ?? "", row?.Reason ?? "", values, Start.ScoringWith(values), Start.PlanningWith(values))
        {
            ForbidsScaling = Start.Scaling is { Allow: false },
            Holds = holds,
        };
    }
}
