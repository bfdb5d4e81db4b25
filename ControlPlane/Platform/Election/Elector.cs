using System.Threading.Channels;
using ShardConsole.ControlPlane.Platform.Election.Core;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Platform.Election;

/// <summary>What this instance knows of the election.</summary>
/// <param name="View">The latest view; it stays while the database is down.</param>
/// <param name="Term">This instance's term; null on a standby.</param>
/// <param name="Superseded">Cancelled once a later term than the view's is seen.</param>
internal sealed record ElectionState(LeaseView? View, LeaseTerm? Term, bool IsDatabaseDown, CancellationToken Superseded);

/// <summary>Sends this instance's heartbeats, acquires the lease when it is free, and renews it.</summary>
/// <param name="certificate">Returns the hash of the TLS certificate in use.</param>
internal sealed partial class Elector(LeaseStore store, Instance self, Func<string> certificate, TimeProvider time, ILogger<Elector> log)
{
    /// <summary>
    /// Heartbeats to wait before competing again. After a database outage the lease has expired, and its holder gets the first chance
    /// to renew it: it has unwritten load in memory.
    /// </summary>
    public const int GraceBeats = 3;

    private readonly Channel<LeaseTerm> elections = Channel.CreateBounded<LeaseTerm>(1);
    private volatile ElectionState state = new(null, null, false, CancellationToken.None);
    private volatile LeaseTerm? resigned;
    private CancellationTokenSource superseded = new();
    private string failure = "";
    private int graceBeats;

    // Set from the election until the application has stopped, which may be well after the term's end.
    private LeaseTerm? occupied;

    public ElectionState State => state;

    public Instance Self => self;

    /// <summary>Waits until this instance is elected. There is no further election before <see cref="Resign"/>.</summary>
    /// <exception cref="StartupException">It must not run beside another instance.</exception>
    public async Task<LeaseTerm> ElectedAsync(CancellationToken cancellation)
    {
        await elections.Reader.WaitToReadAsync(cancellation);
        return await elections.Reader.ReadAsync(cancellation);
    }

    /// <summary>Reports that the term's application has stopped. The next heartbeat releases the lease.</summary>
    public void Resign(LeaseTerm term)
    {
        term.End();
        resigned = term;
    }

    /// <summary>Sends heartbeats until stopped, then leaves. It has a thread of its own: a busy pool must not cost the lease.</summary>
    public Task RunAsync(CancellationToken stopping) =>
        Task.Factory.StartNew(() => Run(stopping), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>One heartbeat.</summary>
    internal void Beat()
    {
        var (request, sent) = (NextRequest(), LeaseTerm.Moment.Now(time));
        if ((TryExchange(request, isLastTry: false) ?? TryExchange(request, isLastTry: true)) is not { } view)
        {
            graceBeats = GraceBeats;
            state = state with { IsDatabaseDown = true };
            return;
        }

        var isHolder = view.Lease.Holder == self.Id;
        var isElected = request == LeaseRequest.Acquire && isHolder;
        graceBeats = Math.Max(0, graceBeats - 1);
        if (isElected)
        {
            occupied = new LeaseTerm(view.Lease, time);
            Elected(log, view.Lease.Term);
        }
        else if (request == LeaseRequest.Release)
        {
            (occupied, graceBeats) = (null, GraceBeats);
        }
        else if (request == LeaseRequest.Renew && !isHolder)
        {
            occupied!.End();
            Deposed(log, occupied.Lease.Term);
        }

        occupied?.Renew(sent);
        Publish(view);
        if (isElected)
        {
            elections.Writer.TryWrite(occupied!);
        }
    }

    private void Run(CancellationToken stopping)
    {
        // The first heartbeat only looks for other instances.
        Beat();
        do
        {
            Beat();
        }
        while (!stopping.WaitHandle.WaitOne(state.View?.UntilNextBeat ?? Lease.Interval));

        try
        {
            store.Leave();
        }
        catch (System.Data.Common.DbException e)
        {
            NotLeft(log, e.Message);
        }
    }

    private LeaseRequest NextRequest()
    {
        if (occupied is not null)
        {
            return occupied == resigned ? LeaseRequest.Release
                : occupied.Ended.IsCancellationRequested ? LeaseRequest.None : LeaseRequest.Renew;
        }

        return graceBeats == 0 && state.View is { } view && view.Find(self.Id) is { } own && view.RivalOf(own) is null
            ? LeaseRequest.Acquire : LeaseRequest.None;
    }

    // The first failure may only mean that the connection is stale, as after a pause.
    private LeaseView? TryExchange(LeaseRequest request, bool isLastTry)
    {
        try
        {
            var view = store.Exchange(request, certificate());
            if (failure.Length > 0)
            {
                failure = "";
                Reachable(log);
            }

            return view;
        }
#pragma warning disable CA1031 // Whatever failed, the heartbeats have to go on.
        catch (Exception e)
#pragma warning restore CA1031
        {
            if (isLastTry && failure != e.Message)
            {
                failure = e.Message;
                Unreachable(log, failure);
            }

            return null;
        }
    }

    private void Publish(LeaseView view)
    {
        var before = state.View;
        var former = before?.Lease.Term != view.Lease.Term ? Interlocked.Exchange(ref superseded, new()) : null;
        var term = occupied is { Ended.IsCancellationRequested: false } ? occupied : null;
        state = new ElectionState(view, term, IsDatabaseDown: false, superseded.Token);
        _ = former?.CancelAsync();
        if (former is not null && view.Active?.Instance is { } active && active.Id != self.Id)
        {
            Following(log, active.Host, active.Address, view.Lease.Term, self.Address);
        }

        // A rival that was killed just before this start seems to be up for a while, but sends no further heartbeat.
        if (occupied is null && view.Find(self.Id) is { } own && view.RivalOf(own) is { } rival && rival.SeenAt > own.StartedAt)
        {
            elections.Writer.TryComplete(new StartupException(
                $"The instance {rival.Instance.Host} ({rival.Instance.Address}) uses this database too, and "
                + $"{(self.RunsAlone ? "this one" : "that one")} runs its cluster on its own machine (local nodes, --demo or --fleet "
                + "simulated). Stop it, or give every instance --local-nodes 0 with --seed-admin, or --fleet redis with --redis."));
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Acquired the lease for term {Term}; starting as the active instance")]
    private static partial void Elected(ILogger logger, long term);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Lost the lease of term {Term} to another instance; stopping the application")]
    private static partial void Deposed(ILogger logger, long term);

    [LoggerMessage(
        Level = LogLevel.Information, Message = "Standby: {Host} ({Active}) is active in term {Term}, and gets the requests to {Address}")]
    private static partial void Following(ILogger logger, string host, string active, long term, string address);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The lease cannot be read or renewed ({Reason}); retrying every second")]
    private static partial void Unreachable(ILogger logger, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "The lease can be read again")]
    private static partial void Reachable(ILogger logger);

    [LoggerMessage(Level = LogLevel.Warning, Message = "This instance could not deregister ({Reason}); its lease, if any, will expire")]
    private static partial void NotLeft(ILogger logger, string reason);
}
