using System.Collections.Immutable;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Redis.Commands.Functions;

/// <summary>
/// This node's copy of the meta group's libraries, under a lease. A read at the leader lets the node use the copy for <see cref="Lease"/>
/// from when it sent the request. A change is acknowledged only after all leases on older versions have expired, so it has to reach no
/// other node, and no leader has to remember who holds one. Thread-safe; no member blocks, and no task fails.
/// </summary>
internal sealed class LibraryCache(INodeView view, TimeProvider clock)
{
    public const string NoLeader =
        "CLUSTERDOWN The meta group, which stores the function libraries, is unavailable; the command was not executed";

    public const string OutcomeUnknown =
        "UNKNOWN the meta group's leader did not confirm the change; it may or may not have been executed, and can be sent again";

    /// <summary>Part of the protocol: nodes with different values must not be in one cluster.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromMilliseconds(500);

    /// <summary>The lease, with a margin for clocks that run at different rates.</summary>
    public static readonly TimeSpan Settling = Lease * 1.1;

    /// <summary>Long enough for an election.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);
    private static readonly Task<string?> Confirmed = Task.FromResult<string?>(null);

    private readonly Lock gate = new();
    private volatile LibraryCopy copy = new(LibrarySet.Empty, clock.GetTimestamp());
    private volatile LibraryCopy? ownFile = new(LibrarySet.Empty, 0);
    private volatile bool usesFile = true;
    private LibraryExchange? exchange;
    private Task renewal = Task.CompletedTask;
    private long leaseEnd = long.MinValue;
    private long failFastUntil = long.MinValue;

    /// <summary>For a command that has passed <see cref="ConfirmAsync"/>.</summary>
    public LibraryCopy Current => ownFile ?? copy;

    /// <summary>Call once, before the first client connects.</summary>
    /// <param name="fileLibraries">The libraries to run until <see cref="StopUsingFile"/>; null if no file is in use.</param>
    public void Connect(LibraryExchange leader, ImmutableArray<StoredLibrary>? fileLibraries)
    {
        exchange = leader;
        leader.Received += Install;
        ownFile = fileLibraries is { } all ? new LibraryCopy(LibrarySet.Empty with { All = all }, 0) : null;
        usesFile = ownFile is not null;
    }

    /// <summary>Returns null once <see cref="Current"/> has every change acknowledged before this call, or the error reply.</summary>
    public Task<string?> ConfirmAsync()
    {
        if (usesFile)
        {
            return Confirmed;
        }

        // Renewing early keeps a busy node from ever waiting.
        var now = clock.GetTimestamp();
        if (!IsLeasedAt(After(now, Lease / 2)))
        {
            _ = RenewAsync();
        }

        return IsLeasedAt(now) ? Confirmed : WaitForLeaseAsync(now);
    }

    /// <summary>Executes a client's change. Returns null once every node follows it, or the error reply.</summary>
    public async Task<string?> ChangeAsync(LibraryCommand change)
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        if (ownFile is { Set: var own } && usesFile)
        {
            var outcome = LibraryRules.Apply(MetaState.Empty with { Libraries = own }, change);
            var isRepeat = change is LoadLibrary && ReferenceEquals(outcome.Libraries, own);
            return isRepeat ? ErrorOf(outcome.Answer) : Replies.NotKnownToAll("function");
        }

        var beganAt = clock.GetTimestamp();
        while (true)
        {
            // A change that is sent to a dead leader has an unknown outcome, so a read goes first.
            if (await ConfirmAsync() is { } unconfirmed)
            {
                return unconfirmed;
            }

            var answer = await exchange!.RequestAsync(copy.Set.Version, change);
            if (answer is { Accepted: true } or { Error: LibraryRules.Invalid })
            {
                // A repeat or a refusal waits too: it can rest on another client's change that some node does not follow yet.
                await SettleAsync(copy);
                return ErrorOf(answer);
            }

            if (answer.Error == LibraryExchange.Unknown || clock.GetElapsedTime(beganAt) >= MaxWait)
            {
                return ErrorOf(answer);
            }

            await Task.Delay(RetryDelay, clock);
        }
    }

    /// <summary>From now on, commands wait until this node's import is committed.</summary>
    public void StopUsingFile() => usesFile = false;

    private static string? ErrorOf(MetaAnswer answer) => answer.Error switch
    {
        null => null,
        LibraryRules.Invalid => $"ERR {answer.Detail}",
        LibraryRules.Importing => $"TRYAGAIN {answer.Detail}; the command was not executed",
        LibraryExchange.Unknown => OutcomeUnknown,
        LibraryExchange.Unavailable => NoLeader,
        _ => Replies.NotKnownToAll("function"),
    };

    private long After(long timestamp, TimeSpan span) => timestamp + (long)(span.TotalSeconds * clock.TimestampFrequency);

    private bool IsLeasedAt(long timestamp) => timestamp < Volatile.Read(ref leaseEnd);

    private async Task SettleAsync(LibraryCopy version)
    {
        // A timer can fire slightly early.
        while (Settling - clock.GetElapsedTime(version.ReceivedAt) is { Ticks: > 0 } left)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Ceiling(left.TotalMilliseconds)), clock);
        }
    }

    private async Task<string?> WaitForLeaseAsync(long calledAt)
    {
        // Otherwise each command of a long pipeline would wait for the whole limit.
        var failsFast = calledAt < Volatile.Read(ref failFastUntil);
        while (!failsFast && clock.GetElapsedTime(calledAt) < MaxWait)
        {
            await RenewAsync();
            if (IsLeasedAt(calledAt))
            {
                return null;
            }
        }

        if (!failsFast)
        {
            Volatile.Write(ref failFastUntil, After(clock.GetTimestamp(), Lease / 2));
        }

        // A leader of an older version does not respond.
        return view.CommandLevel < LibraryCommand.FirstLevel ? Replies.NotKnownToAll("function") : NoLeader;
    }

    /// <summary>All callers share one request.</summary>
    private Task RenewAsync()
    {
        lock (gate)
        {
            return renewal = renewal.IsCompleted ? Task.Run(RenewOnceAsync) : renewal;
        }
    }

    private async Task RenewOnceAsync()
    {
        var sentAt = clock.GetTimestamp();
        var answer = await exchange!.RequestAsync(copy.Set.Version, change: null);
        if (answer.Accepted && !copy.Set.AwaitedImports.Contains(view.Self))
        {
            // Only now, because commands that were confirmed against the file may still be waiting to run.
            ownFile = null;
            Volatile.Write(ref leaseEnd, After(sentAt, Lease));
            return;
        }

        await Task.Delay(RetryDelay, clock);
    }

    private void Install(LibrarySet set)
    {
        var received = new LibraryCopy(set, clock.GetTimestamp());
        lock (gate)
        {
            copy = set.Version > copy.Set.Version ? received : copy;
        }
    }
}
