using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;

/// <summary>
/// Times the commands of one connection and reports them to the <see cref="CommandObserver"/>. A command begins when the one before it
/// ends, so a read needs no clock reading of its own. Not safe for concurrent use.
/// </summary>
internal sealed class CommandTrace(CommandObserver observer, TimeProvider clock, ClientSession session)
{
    private long startedAt;
    private long slowMicros = -1;
    private bool wasRejected;

    /// <summary>Whether <see cref="Describe"/> has to be called for the command that has just ended.</summary>
    public bool WantsArguments => slowMicros >= 0 || observer.Monitors.IsActive;

    /// <summary>The connection has been waiting until this timestamp, and the wait is no command's time.</summary>
    public void Resume(long timestamp) => startedAt = timestamp;

    /// <summary>The connection has answered a command itself.</summary>
    /// <param name="wasRefused">Whether the checks before routing refused it.</param>
    /// <param name="reply">The start of the reply.</param>
    /// <param name="endedAt">A timestamp from the command's end, or 0 if there is none.</param>
    public void Replied(CommandSpec? spec, bool wasRefused, ReadOnlySpan<byte> reply, long endedAt)
    {
        endedAt = endedAt == 0 ? clock.GetTimestamp() : endedAt;
        wasRejected = reply is [(byte)'-', ..] && (wasRefused || spec is null || IsRedirect(reply));
        if (wasRejected)
        {
            observer.Rejected(spec, reply);
        }
        else if (spec is not null)
        {
            // A client that asks to wait is not slow.
            slowMicros = observer.Executed(spec, spec.Has(CommandFlags.Blocking) ? 0 : endedAt - startedAt, reply);
        }

        startedAt = endedAt;
    }

    /// <summary>The connection has proposed a write, which is counted when its reply is ready.</summary>
    public void Proposed() => wasRejected = false;

    /// <summary>Gives the arguments of the command that has just ended to the slow log and the monitors.</summary>
    public void Describe(CommandSpec? spec, CommandArgs args)
    {
        if (slowMicros >= 0)
        {
            observer.LogSlow(args, slowMicros, session);
            slowMicros = -1;
        }

        if (observer.Monitors.IsActive && !wasRejected && spec?.Has(CommandFlags.Admin) == false)
        {
            observer.Monitors.Send(args, session);
        }
    }

    private static bool IsRedirect(ReadOnlySpan<byte> error) =>
        error.StartsWith("-MOVED "u8) || error.StartsWith("-TRYAGAIN "u8) || error.StartsWith("-CLUSTERDOWN "u8);
}
