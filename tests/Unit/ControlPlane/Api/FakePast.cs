using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>One open incident, whose cause has markup and an escape sequence in its name.</summary>
internal sealed class FakePast : ITimeline, IOpenIncidents
{
    public const string Key = "<b id=forged>post</b>\u001b[2J";

    public static readonly DateTimeOffset At = new(2026, 3, 1, 2, 10, 0, TimeSpan.Zero);

    public static readonly Incident Loss =
        new(1, CauseGroup.Other, At, [new("k", "data-lost", "n1", IncidentSeverity.Critical, "Keys were lost on n1", "", Key, At)])
        {
            Severity = IncidentSeverity.Critical,
        };

    private static readonly ServerExplanation Why = new("n1", 1.02, new(1000, 0, 0, 0), [new(CauseKind.HotKey, 0.6) { Name = Key }], []);

    public IReadOnlyList<Incident>? Open => [Loss];

    public IReadOnlyList<LastingCondition> Lasting => [new("data-lost", "n1", "", Impact.None, IncidentSeverity.Critical)];

    public List<string> Calls { get; } = [];

    public Task<TimelineView> ReadAsync(DateTimeOffset from, DateTimeOffset to, string? server, CancellationToken cancellation)
    {
        Calls.Add($"read {from:u}");
        double?[] values = [1.02, null];
        return Task.FromResult(new TimelineView(
            60, [At, At.AddMinutes(1)], server is null or "n1" ? [new("n1", values, values, values, values, values)] : [],
            [new(At.AddMinutes(1), At.AddMinutes(2))], [new(At, TimelineEventKind.Restart, "n1 restarted", ["n1"])], [Loss]));
    }

    public Task<IReadOnlyList<PastServer>> ServersAtAsync(DateTimeOffset at, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<PastServer>>(at == At ? [new(At, 60, new("n1", 1.02, 1.1, 0.5, 3, 0), Why)] : []);

    public Task<IReadOnlyList<Incident>> IncidentsAsync(DateTimeOffset from, DateTimeOffset to, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<Incident>>(to >= At ? [Loss] : []);

    public Task<IncidentReport?> ReportAsync(long incident, CancellationToken cancellation) => Task.FromResult(
        incident == 1 ? new IncidentReport(Loss, [new("n1", FigureRise.Cpu, 0.4, 1.02, At, null)], Why, [], null, "It is open.") : null);

    public Task<Outcome> AcknowledgeAsync(long id, string by, string reason, CancellationToken cancellation)
    {
        Calls.Add($"acknowledge {id} {reason}");
        return Task.FromResult(new Outcome(id == 1 ? null : "not-found", $"Incident {id}."));
    }
}
