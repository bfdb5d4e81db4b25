using System.Buffers;
using Microsoft.AspNetCore.Mvc;
using ShardConsole.NodeAgent.Redis.Commands.Functions;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Hosting.Admin;

/// <summary>Streams a <see cref="ShardSnapshot"/> to the control plane, which assembles a backup from those of all shards.</summary>
internal static class SnapshotEndpoint
{
    private static readonly TimeSpan ConfirmLimit = TimeSpan.FromSeconds(5);

    public static async Task<IResult> StreamAsync(
        string shard, HttpContext context, [FromServices] INodeView view, [FromServices] LibraryCache libraries)
    {
        if (!ShardId.TryParse(shard, out var id))
        {
            return AdminJson.Invalid("shard", $"\"{shard}\" is not a shard like \"s-07\".");
        }

        var (request, refusal) = await AdminJson.ReadAsync<ShardPartRequest>(context.Request, AdminJson.MaxBatchBytes);
        if (request is null)
        {
            return refusal!;
        }

        var (snapshot, problem) = await BeginAsync(view.Replica(id) as ShardReplica, request.Segments.ToHashSet());
        if (snapshot is null)
        {
            return Results.Problem(problem, statusCode: StatusCodes.Status409Conflict);
        }

        using (snapshot)
        {
            // Exactly one part of a backup has segment 0. Below the level, only a node's own file can hold libraries.
            var hasLibraries = snapshot.Part.Segments.Contains(0);
            if (hasLibraries && await libraries.ConfirmAsync() is not null && view.CommandLevel >= LibraryCommand.FirstLevel)
            {
                const string NoLibraries = "The function libraries cannot be read. Bring a majority of the meta group's replicas back.";
                return Results.Problem(NoLibraries, statusCode: StatusCodes.Status409Conflict);
            }

            var saved = hasLibraries ? libraries.Current.Set : LibrarySet.Empty;
            context.Response.ContentType = "application/octet-stream";
            try
            {
                await SendAsync(snapshot, saved, new FrameWriter(context.Response.Body), context.RequestAborted);
            }
            catch (OperationCanceledException)
            {
                // The control plane is gone or stalled. It sees a truncated stream.
                context.Abort();
            }
        }

        return Results.Empty;
    }

    /// <summary>Starts after a read-index, so the snapshot has every write that was acknowledged before the request.</summary>
    private static async Task<(ShardSnapshot? Snapshot, string Problem)> BeginAsync(ShardReplica? replica, HashSet<int> wanted)
    {
        const string NotLeader = "This node does not lead the shard, or has no quorum for it.";
        if (replica?.ServingTerm is not (> 0 and var term))
        {
            return (null, NotLeader);
        }

        var begun = new TaskCompletionSource<(ShardSnapshot?, string)>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var limit = new CancellationTokenSource(ConfirmLimit);
        using var expiry = limit.Token.Register(() => begun.TrySetResult((null, NotLeader)));
        replica.ConfirmLeadership(term, confirmed =>
        {
            // A confirmation arrives on the raft loop, between two entries.
            var snapshot = confirmed ? ShardSnapshot.TryBegin(replica.Machine, replica.Gate, wanted) : null;
            if (!begun.TrySetResult((snapshot, confirmed ? "Another backup is reading the shard." : NotLeader)))
            {
                snapshot?.Dispose();
            }
        });
        return await begun.Task;
    }

    private static async Task SendAsync(ShardSnapshot snapshot, LibrarySet libraries, FrameWriter writer, CancellationToken cancellation)
    {
        // A write may complete on a socket thread, where scanning and hashing would delay clients.
        const ConfigureAwaitOptions OnThreadPool = ConfigureAwaitOptions.ForceYielding;
        var frame = new ArrayBufferWriter<byte>();
        try
        {
            await writer.WriteJsonAsync(FrameKind.Part, snapshot.Part, cancellation);
            foreach (var library in libraries.All)
            {
                await Task.CompletedTask.ConfigureAwait(OnThreadPool);
                await writer.WriteAsync(FrameKind.Library, library.Code, cancellation);
            }

            while (true)
            {
                await Task.CompletedTask.ConfigureAwait(OnThreadPool);
                if (!snapshot.TryRead(frame))
                {
                    break;
                }

                await writer.WriteAsync(FrameKind.Keys, frame.WrittenMemory, cancellation);
            }

            await writer.WriteAsync(FrameKind.End, default, cancellation);
        }
        catch (BackupException e)
        {
            await writer.WriteFailureAsync(e.Message, cancellation);
        }
    }
}
