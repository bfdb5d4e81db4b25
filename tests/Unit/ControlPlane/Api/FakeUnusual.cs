using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>A dip and a marked day in the whole cluster, and nothing in any part of it.</summary>
internal sealed class FakeUnusual : IUnusualQueries
{
    private static readonly DateTimeOffset At = new(2026, 2, 27, 18, 0, 0, TimeSpan.Zero);

    public Task<IReadOnlyList<UnusualView>> ListAsync(IReadOnlyList<int>? segments, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<UnusualView>>(segments is not null ? [] :
        [
            new(At, At.AddHours(3), UnusualReason.Dip, 0.25),
            new(At.AddDays(-3), At.AddDays(-2), UnusualReason.Marked, null, 7, "Load test"),
        ]);
}
