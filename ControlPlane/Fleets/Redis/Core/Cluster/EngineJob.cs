using System.Globalization;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>The kind of atomic slot migration that a server offers. Persisted by name.</summary>
internal enum MigrationDialect
{
    None,

    /// <summary>Valkey 9: CLUSTER MIGRATESLOTS, started and cancelled on the source.</summary>
    Export,

    /// <summary>Redis 8.4: CLUSTER MIGRATION IMPORT, started and cancelled on the target.</summary>
    Import,
}

/// <summary>An atomic slot migration as one server lists it.</summary>
/// <param name="IsImport">The listing server is the target.</param>
/// <param name="Created">Orders the jobs of one server.</param>
internal sealed record EngineJob(string Id, SlotSet Slots, bool IsImport, string State, string Message, long Retries, long Created)
{
    /// <summary>The job may still change the slots' owner.</summary>
    public bool IsLive { get; init; }

    public bool HasSucceeded => State is "success" or "completed";

    /// <summary>Its state, with the server's message.</summary>
    public string Outcome => Message.Length > 0 ? $"{State} ({Message.Trim()})" : State;

    /// <summary>The server gives no code for this, only its message.</summary>
    public bool RanOutOfMemory => Message.Contains("OOM", StringComparison.Ordinal);

    /// <summary>A Valkey target failed a command of the stream. Only its log says why.</summary>
    public bool HasRefusedCommand => IsImport && Message.Contains("Failed to process command", StringComparison.Ordinal);

    /// <summary>What the target's ACL log says about that; null if nothing, or if it may not be read.</summary>
    public AclDenial? Denial { get; init; }

    /// <summary>The copy is complete, and the slots are changing owner.</summary>
    public bool IsHandingOver => State.Contains("paus", StringComparison.Ordinal) || State.Contains("handoff", StringComparison.Ordinal)
        || State.Contains("failover", StringComparison.Ordinal) || State is "takeover" or "stream-eof" or "wait-stream-eof";

    /// <summary>A Valkey source has let the target take the slots. Cancelling would only end its own pause too early.</summary>
    public bool HasGrantedHandover => !IsImport && State == "failover-granted";

    /// <summary>At most how long it ran; null while it does. Valkey reports whole seconds.</summary>
    public long? MostMs { get; init; }

    /// <summary>The arguments of CLUSTER that cancel it. On Valkey they cancel all exports of the server.</summary>
    public object[] CancelArguments(MigrationDialect dialect) =>
        dialect == MigrationDialect.Import ? ["MIGRATION", "CANCEL", "ID", Id] : ["CANCELSLOTMIGRATIONS"];

    /// <summary>Reads one entry of GETSLOTMIGRATIONS or MIGRATION STATUS.</summary>
    public static EngineJob Parse(MigrationDialect dialect, IReadOnlyDictionary<string, string> fields)
    {
        string Text(string valkey, string redis) => fields.GetValueOrDefault(dialect == MigrationDialect.Export ? valkey : redis, "");
        long Number(string name) => long.TryParse(fields.GetValueOrDefault(name), CultureInfo.InvariantCulture, out var n) ? n : 0;

        var isImport = Text("operation", "operation").Equals("import", StringComparison.OrdinalIgnoreCase);
        var state = Text("state", "state");

        // A Redis target retries a failed import about once a second, so "failed" is no end there.
        var hasEnded = state is "success" or "completed" or "cancelled" or "canceled"
            || (state == "failed" && !(dialect == MigrationDialect.Import && isImport));
        var mostMs = dialect == MigrationDialect.Export
            ? 1000 * (Number("last_update_time") - Number("create_time") + 1) : Number("end_time") - Number("create_time");
        return new EngineJob(
            Text("name", "id"), SlotSet.Parse(Text("slot_ranges", "slots")), isImport, state, Text("message", "last_error"),
            Number("retries"), Number("create_time"))
        {
            IsLive = !hasEnded,
            MostMs = hasEnded && mostMs >= 0 ? mostMs : null,
        };
    }
}
