using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Hosting.Admin;

/// <summary>What a request of the admin port must keep to whatever the cluster's state is. Null: fine; else the field and what is wrong with it.</summary>
internal static class AdminChecks
{
    private const int MaxName = 256;
    private const int MaxReason = 4096;

    /// <param name="segmentCount">Segments of the cluster; 0 while it is not founded.</param>
    public static (string Field, string Problem)? Check(StartMigration request, int segmentCount) =>
        Text("planHash", request.PlanHash, 1, MaxName)
        ?? Range("moveNumber", request.MoveNumber, 1, int.MaxValue)
        ?? (segmentCount > 0 ? Range("segment", request.Segment.Value, 0, segmentCount - 1) : null)
        ?? Range("from", request.From.Value, 1, ushort.MaxValue)
        ?? Range("to", request.To.Value, 1, ushort.MaxValue)
        ?? Signed(request.By, request.Reason);

    /// <param name="segmentCount">As above.</param>
    public static (string Field, string Problem)? Check(StartMigrations request, int segmentCount)
    {
        if (request.Moves.IsDefaultOrEmpty || request.Moves.Length > StartMigrations.Most)
        {
            return ("moves", $"The number of moves, {(request.Moves.IsDefault ? 0 : request.Moves.Length)}, is outside 1..{StartMigrations.Most}. Send larger batches as several requests.");
        }

        for (var i = 0; i < request.Moves.Length; i++)
        {
            if (request.Moves[i] is not { } move)
            {
                return ($"moves[{i}]", "A move is required.");
            }

            if (Check(move, segmentCount) is var (field, problem))
            {
                return ($"moves[{i}].{field}", problem);
            }
        }

        return null;
    }

    public static (string Field, string Problem)? Check(ChangeMigration request) => Text("requestId", request.RequestId, 0, MaxName) ?? Signed(request.By, request.Reason);

    public static (string Field, string Problem)? Check(ReplaceReplica request) =>
        request.From == request.To
            ? ("to", request.To.IsNone ? "At least one of \"from\" and \"to\" is required." : $"\"from\" and \"to\" are both {request.To}. Specify two different nodes.")
            : Signed(request.By, request.Reason);

    public static (string Field, string Problem)? Check(TransferLeader request) =>
        request.To.IsNone || request.From.IsNone || request.From == request.To
            ? ("to", "Specify two different nodes: the current leader in \"from\" and the new one in \"to\".")
            : Signed(request.By, request.Reason);

    public static (string Field, string Problem)? Check(StartCheck request) => Signed(request.By, request.Reason);

    public static (string Field, string Problem)? Check(SetHalt request) => Signed(request.By, request.Reason);

    public static (string Field, string Problem)? Check(MigrationLimits limits) =>
        Range("maxConcurrentMoves", limits.MaxConcurrentMoves, 1, 1024)
        ?? Range("nodeBytesPerSecond", limits.NodeBytesPerSecond, 1, long.MaxValue)
        ?? Range("clusterBytesPerSecond", limits.ClusterBytesPerSecond, 1, long.MaxValue)
        ?? Range("clientP99GuardMicros", limits.ClientP99GuardMicros, 0, 60_000_000)
        ?? Range("retainSeconds", limits.RetainSeconds, 0, 7 * 86_400)
        ?? Range("cutOverLimitMs", limits.CutOverLimitMs, 50, 60_000)
        ?? Range("maxNodeMoves", limits.MaxNodeMoves, 0, 1024)
        ?? Range("batchSegments", limits.BatchSegments, 1, 256)
        ?? Range("cutOverAttempts", limits.CutOverAttempts, 1, 16);

    private static (string Field, string Problem)? Signed(string by, string reason) =>
        Text("by", by, 1, MaxName) ?? Text("reason", reason, 0, MaxReason);

    private static (string Field, string Problem)? Text(string field, string value, int least, int most) =>
        value.Length < least || value.Length > most ? (field, $"The length, {value.Length}, is outside {least}..{most}.") : null;

    private static (string Field, string Problem)? Range(string field, long value, long least, long most) =>
        value < least || value > most ? (field, $"{value} is outside {least}..{most}.") : null;
}
