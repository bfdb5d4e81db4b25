using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>What an event is to be.</summary>
/// <param name="Rule">"once 2026-03-01 18:00", "daily 09:00", "weekly friday 18:00", "monthly 1 00:00" or "monthly last 20:00", local time of the zone.</param>
/// <param name="Scope">"all", "segments 3,7-9" or "keys {sale}*".</param>
/// <param name="Factor">What the load is multiplied by; null: learn it from its occurrences.</param>
internal sealed record EventInput(string Name, string Rule, double Minutes, string Zone, string Scope, double? Factor);

/// <summary>A calendar event.</summary>
/// <param name="Factor">The configured load multiplier; null if it is learnt.</param>
/// <param name="FactorInForce">The multiplier expected for the next occurrence; null if unknown.</param>
/// <param name="Next">Start times of up to three upcoming occurrences, in model time.</param>
/// <param name="Segments">The affected segments; null: all.</param>
internal sealed record EventView(
    long Id, string Name, string Rule, double Minutes, string Zone, string Scope, double? Factor, double? FactorInForce, IReadOnlyList<DateTimeOffset> Next, int? Segments,
    string By, DateTimeOffset ChangedAt)
{
    /// <summary>Whether it was created or changed after the latest forecast.</summary>
    public bool IsNew { get; init; }

    /// <summary>Why the forecast ignores it; otherwise null.</summary>
    public string? Problem { get; init; }

    /// <summary>Up to five past occurrences, newest first.</summary>
    public IReadOnlyList<EventOccurrence> Past { get; init; } = [];
}

/// <summary>A past occurrence of an event.</summary>
/// <param name="At">Its start, in model time.</param>
/// <param name="Expected">The expected multiplier; null if there was none.</param>
/// <param name="Came">The observed multiplier: the load ÷ the load expected without the event.</param>
internal sealed record EventOccurrence(DateTimeOffset At, double? Expected, double Came);

/// <summary>A detected recurring spike.</summary>
/// <param name="Seen">Occurrences seen.</param>
/// <param name="Due">Occurrences that the rule predicts for the same period.</param>
/// <param name="State">"open", "accepted" or "dismissed".</param>
internal sealed record EventProposalView(
    long Id, string Rule, double Minutes, string Scope, double Factor, int Seen, int Due,
    [property: AllowedValues("open", "accepted", "dismissed")] string State, DateTimeOffset FoundAt, string Zone = "UTC");

/// <summary>The result of importing a file of events.</summary>
/// <param name="Events">Events that were read, including those that the calendar already had.</param>
/// <param name="Warnings">What was assumed or skipped.</param>
internal sealed record EventImportView(string Detail, int Events, IReadOnlyList<string> Warnings);

/// <summary>The calendar of events.</summary>
internal interface IEventDesk
{
    /// <summary>All events, by id.</summary>
    /// <param name="now">Model time from which on the next occurrences are told.</param>
    Task<IReadOnlyList<EventView>> ListAsync(DateTimeOffset now, CancellationToken cancellation);

    /// <summary>Adds an event. Id of the outcome is the event's.</summary>
    Task<Outcome> AddAsync(EventInput input, string by, CancellationToken cancellation);

    /// <summary>Adds the events of a file, all or none. Those that the calendar already has are skipped. An error names the line.</summary>
    Task<Outcome> AddAllAsync(IReadOnlyList<(long Line, EventInput Input)> events, string by, CancellationToken cancellation);

    /// <summary>Replaces what an event is; what was learnt of its factor begins anew where it comes at another time or concerns other segments.</summary>
    Task<Outcome> ChangeAsync(long id, EventInput input, string by, CancellationToken cancellation);

    /// <summary>Removes an event.</summary>
    Task<Outcome> RemoveAsync(long id, string by, CancellationToken cancellation);

    /// <summary>Proposals, the newest first.</summary>
    Task<IReadOnlyList<EventProposalView>> ProposalsAsync(CancellationToken cancellation);

    /// <summary>Takes an open proposal into the calendar. Id of the outcome is the event's.</summary>
    Task<Outcome> AcceptAsync(long id, string by, CancellationToken cancellation);

    /// <summary>Dismisses an open proposal: it is not made again.</summary>
    Task<Outcome> DismissAsync(long id, string by, CancellationToken cancellation);
}
