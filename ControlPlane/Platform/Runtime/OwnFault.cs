using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Platform.Runtime;

/// <summary>What the work on one of several things throws, and nobody expected. The others go on; what would hit them all alike is none of its own.</summary>
internal static class OwnFault
{
    /// <summary>Whether an exception is the thing's own: not the program's end, not the database, not what a person has to put right before anything works.</summary>
    public static bool Is(Exception exception, CancellationToken cancellation) =>
        exception is not (StartupException or DbUpdateException or DbException) && !(exception is OperationCanceledException && cancellation.IsCancellationRequested);

    /// <summary>It in one line for an operator, without a full stop.</summary>
    public static string Words(Exception exception) => $"{exception.GetType().Name}: {exception.Message.ReplaceLineEndings(" ").TrimEnd('.', ' ')}";
}
