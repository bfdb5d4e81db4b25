using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Redis.Commands.Functions;

/// <summary>
/// Takes requests about libraries to the meta group's leader, and serves them there. Thread-safe, but not for socket threads: a message
/// can hold all libraries.
/// </summary>
/// <param name="send">Sends a frame to a member. It may be lost; false if it certainly was.</param>
internal sealed class LibraryExchange(NodeId self, IMetaAccess meta, TimeProvider clock, Func<NodeId, PeerFrameKind, byte[], bool> send)
{
    /// <summary>The error code of a request that was certainly not executed.</summary>
    public const string Unavailable = "unavailable";

    /// <summary>The error code of a change that may have been applied.</summary>
    public const string Unknown = "unknown";

    public static readonly TimeSpan MaxReadTime = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan MaxChangeTime = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan LeaderCheckInterval = TimeSpan.FromMilliseconds(100);
    private static readonly MetaAnswer NoLeader = new(false, 0, Unavailable, null);
    private static readonly MetaAnswer NoOutcome = new(false, 0, Unknown, null);

    // At most one entry per client connection, and two of the node's own.
    private readonly ConcurrentDictionary<long, TaskCompletionSource<MetaAnswer>> waiting = new();

    // Random, so that a response to this node's previous process matches nothing.
    private long lastId = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));

    /// <summary>Gets the libraries of every response, also of a late one, before its request completes.</summary>
    public event Action<LibrarySet>? Received;

    /// <summary>Sends one request. If it is accepted, the libraries were read after this call began. Never fails.</summary>
    public async Task<MetaAnswer> RequestAsync(long knownVersion, LibraryCommand? change)
    {
        var (leader, request) = (meta.Leader, new LibraryRequest(Interlocked.Increment(ref lastId), knownVersion, change));
        if (leader.IsNone)
        {
            return NoLeader;
        }

        if (leader == self)
        {
            return Take(await ServeAsync(request));
        }

        var response = waiting[request.Id] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            var frame = JsonSerializer.SerializeToUtf8Bytes(request, LibraryMessageJson.Default.LibraryRequest);
            return send(leader, PeerFrameKind.LibraryRequest, frame) ? await WaitAsync(response.Task, leader, change is null) : NoLeader;
        }
        finally
        {
            waiting.TryRemove(request.Id, out _);
        }
    }

    /// <summary>Handles <see cref="PeerFrameKind.LibraryRequest"/>.</summary>
    public void OnRequest(NodeId from, ReadOnlySpan<byte> frame)
    {
        if (Decode(frame, LibraryMessageJson.Default.LibraryRequest) is { Change: null or LibraryCommand } request)
        {
            // It ends within the time limit of a change.
            _ = RespondAsync(from, request);
        }
    }

    /// <summary>Handles <see cref="PeerFrameKind.LibraryResponse"/>.</summary>
    public void OnResponse(NodeId from, ReadOnlySpan<byte> frame)
    {
        if (Decode(frame, LibraryMessageJson.Default.LibraryResponse) is { Answer: not null } response)
        {
            var answer = Take(response);
            waiting.GetValueOrDefault(response.Id)?.TrySetResult(answer);
        }
    }

    private static T? Decode<T>(ReadOnlySpan<byte> frame, JsonTypeInfo<T> type)
    {
        try
        {
            return JsonSerializer.Deserialize(frame, type);
        }
        catch (Exception e) when (e is JsonException or NotSupportedException)
        {
            return default;
        }
    }

    private async Task<MetaAnswer> WaitAsync(Task<MetaAnswer> response, NodeId leader, bool isRead)
    {
        var (sentAt, limit) = (clock.GetTimestamp(), isRead ? MaxReadTime : MaxChangeTime);

        // A read can be repeated at a new leader. Only the old one knows what became of a change.
        while (clock.GetElapsedTime(sentAt) < limit && (!isRead || meta.Leader == leader))
        {
            await ((Task)response).WaitAsync(LeaderCheckInterval, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (response.IsCompleted)
            {
                return await response;
            }
        }

        return isRead ? NoLeader : NoOutcome;
    }

    private MetaAnswer Take(LibraryResponse response)
    {
        if (response.Libraries is { } libraries)
        {
            Received?.Invoke(libraries);
        }

        return response.Answer;
    }

    private async Task RespondAsync(NodeId to, LibraryRequest request)
    {
        var response = await ServeAsync(request);
        send(to, PeerFrameKind.LibraryResponse, JsonSerializer.SerializeToUtf8Bytes(response, LibraryMessageJson.Default.LibraryResponse));
    }

    private async Task<LibraryResponse> ServeAsync(LibraryRequest request)
    {
        LibraryResponse Response(MetaAnswer answer, LibrarySet? libraries) =>
            new(request.Id, answer, libraries?.Version > request.KnownVersion ? libraries : null);

        using var limit = new CancellationTokenSource(request.Change is null ? MaxReadTime : MaxChangeTime, clock);
        var isProposed = false;
        try
        {
            if (await meta.ReadAsync(limit.Token) is not { } state)
            {
                return Response(NoLeader, null);
            }

            if (request.Change is not LibraryCommand change)
            {
                return Response(LibraryRules.Accepted, state.Libraries);
            }

            // Most changes are repeats, and need no log entry. Below the level, the members' files may hold what this state lacks.
            var outcome = LibraryRules.Apply(state, change);
            if (state.Level >= change.Level && ReferenceEquals(outcome.Libraries, state.Libraries))
            {
                return Response(outcome.Answer, state.Libraries);
            }

            isProposed = true;
            var (answer, after) = await meta.ProposeAsync(change, limit.Token);
            return Response(answer, after.Libraries);
        }
        catch (OperationCanceledException)
        {
            return Response(isProposed ? NoOutcome : NoLeader, null);
        }
    }
}
