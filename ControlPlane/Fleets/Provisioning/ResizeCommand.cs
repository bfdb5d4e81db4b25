using System.Globalization;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts.Fleet;

namespace ShardConsole.ControlPlane.Fleets.Provisioning;

/// <summary>Reaches the cluster's owner through the operator's program.</summary>
internal sealed class ResizeCommand(ScalingOptions options, TimeProvider time) : IClusterOwner
{
    private readonly ExternalCommand command = new("--resize-command", options.ResizeCommand, options, time);

    // The control plane's shutdown does not end the program, which may be in the middle of a slot.
    public async Task<string?> ResizeAsync(int primaries, CancellationToken giveUp) =>
        (await command.RunAsync(["resize", primaries.ToString(CultureInfo.InvariantCulture)], [], giveUp, CancellationToken.None)).Problem;
}
