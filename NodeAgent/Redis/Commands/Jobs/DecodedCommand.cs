using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Jobs;

/// <summary>Access to the arguments of a stored command.</summary>
internal static class DecodedCommand
{
    /// <param name="command">As <see cref="CommandEncoder"/> encodes it.</param>
    public static CommandArgs Of(ReadOnlySpan<byte> command) =>
        CommandEncoder.Decode(command, new ArgSlice[CommandEncoder.CountOf(command)]);
}
