using System.Buffers;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Commands.Scripts;

/// <summary>
/// Fetches a script that this node lacks from the other members. SCRIPT LOAD has no key, so it is never redirected: around a migration
/// or a failover, a client loads a script on one node and calls it on another, and many libraries retry NOSCRIPT only once.
/// Thread-safe.
/// </summary>
/// <param name="send">Sends a frame to a member. It may be lost.</param>
internal sealed class ScriptExchange(INodeView view, ScriptCache cache, TimeProvider clock, Action<NodeId, PeerFrameKind, byte[]> send)
{
    /// <summary>The command level from which every member reads the frames.</summary>
    public const int Level = 7;

    /// <summary>The most scripts that are looked up at once. A further one counts as not found.</summary>
    public const int MaxLookups = 64;

    public static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(500);

    private readonly Lock gate = new();
    private readonly Dictionary<string, Lookup> lookups = new(StringComparer.OrdinalIgnoreCase);

    // Members that let a lookup time out. They are still asked, but not waited for until they respond again.
    private readonly HashSet<NodeId> silent = [];

    /// <summary>Completes when the script is cached, no member has it, or the time is up. Never fails.</summary>
    public async Task FetchAsync(string sha)
    {
        // A lookup that is under way may have been answered before the caller's SCRIPT LOAD.
        if (await JoinOrAskAsync(sha) && cache.Find(sha) is null)
        {
            await JoinOrAskAsync(sha);
        }
    }

    /// <summary>Handles <see cref="PeerFrameKind.ScriptRequest"/>: the SHA-1 as text, and the sender's timestamp.</summary>
    public void OnRequest(NodeId from, ReadOnlySpan<byte> frame)
    {
        var reader = new WireReader(frame);
        var sha = reader.ShortText(Script.ShaLength);
        _ = reader.I64();
        if (!reader.IsComplete)
        {
            return;
        }

        var response = new ArrayBufferWriter<byte>();
        response.Write(frame);
        if (cache.Find(sha, out var loadedAt) is { } script)
        {
            response.Number(clock.GetElapsedTime(loadedAt).Ticks);
            response.Write(script.Shebang);
            response.Write(script.Body);
        }

        send(from, PeerFrameKind.ScriptResponse, response.WrittenSpan.ToArray());
    }

    /// <summary>
    /// Handles <see cref="PeerFrameKind.ScriptResponse"/>: the request, then, if the sender has the script, the time since a client last
    /// loaded it (in units of 100 ns) and its source. A late response is cached too.
    /// </summary>
    public void OnResponse(NodeId from, ReadOnlySpan<byte> frame)
    {
        var reader = new WireReader(frame);
        var (sha, askedAt) = (reader.ShortText(Script.ShaLength), reader.I64());
        if (reader.Left > 0)
        {
            // An age needs no common clock. Counted from the request, it errs towards a load before this node's SCRIPT FLUSH.
            var age = TimeSpan.FromTicks(reader.Number(0, long.MaxValue));
            var source = reader.Rest();
            if (!reader.Failed && Script.Parse(source, out _) is { } script)
            {
                cache.AddUnlessFlushed(script, askedAt - (long)(age.TotalSeconds * clock.TimestampFrequency));
            }
        }

        lock (gate)
        {
            silent.Remove(from);
            if (!lookups.TryGetValue(sha, out var lookup))
            {
                return;
            }

            if (cache.Find(sha) is not null || (lookup.AskedAt == askedAt && lookup.Awaited.Remove(from) && lookup.Awaited.Count == 0))
            {
                End_NeedsGate(sha, lookup);
            }
        }
    }

    /// <summary>Returns true if it has waited for another caller's lookup.</summary>
    private async Task<bool> JoinOrAskAsync(string sha)
    {
        var peers = view.CommandLevel < Level ? [] : view.Members.Keys.Where(node => node != view.Self && view.IsAlive(node)).ToList();
        Lookup? lookup;
        bool joins;
        lock (gate)
        {
            joins = lookups.TryGetValue(sha, out lookup);
            if (!joins && (peers.Count == 0 || lookups.Count >= MaxLookups))
            {
                return false;
            }

            silent.IntersectWith(peers);
            lookups[sha] = lookup ??= new Lookup(clock.GetTimestamp(), [.. peers.Except(silent)]);
        }

        await (joins ? lookup.Done.Task : AskAsync(sha, lookup, peers));
        return joins;
    }

    private async Task AskAsync(string sha, Lookup lookup, List<NodeId> peers)
    {
        var hasAwaited = lookup.Awaited.Count > 0;
        var request = new ArrayBufferWriter<byte>();
        request.ShortText(sha);
        request.I64(lookup.AskedAt);
        peers.ForEach(peer => send(peer, PeerFrameKind.ScriptRequest, request.WrittenSpan.ToArray()));
        if (hasAwaited)
        {
            await lookup.Done.Task.WaitAsync(MaxWait, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        lock (gate)
        {
            if (!lookup.Done.Task.IsCompleted)
            {
                silent.UnionWith(lookup.Awaited);
                End_NeedsGate(sha, lookup);
            }
        }
    }

    private void End_NeedsGate(string sha, Lookup lookup)
    {
        lookups.Remove(sha);
        lookup.Done.SetResult();
    }

    private sealed record Lookup(long AskedAt, HashSet<NodeId> Awaited)
    {
        public TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
