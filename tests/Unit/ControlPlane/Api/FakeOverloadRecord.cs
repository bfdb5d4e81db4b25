using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Episodes;

namespace ShardConsole.Unit.ControlPlane.Api;

internal sealed class FakeOverloadRecord : IOverloadRecord
{
    public OverloadTally? Tally { get; set; } = new(new DateTimeOffset(2026, 1, 5, 0, 0, 0, TimeSpan.Zero), 8, 7, 2, 10, 6);
}
