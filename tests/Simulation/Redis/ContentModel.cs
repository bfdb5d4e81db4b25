using ShardConsole.NodeAgent.Redis.Commands.Jobs;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.Simulation.Redis;

/// <summary>
/// What each key must contain after each committed write, computed without the product's handlers. A read counts as a read of the write
/// whose contents it returns exactly. A lost, doubled or misplaced element therefore shows as a value that no client wrote.
/// </summary>
internal sealed class ContentModel(ClientLedger ledger)
{
    /// <summary>A write that trims removes the first element of a key that has this many.</summary>
    public const int TrimAt = 4;

    private readonly Dictionary<string, (SimCommand Command, bool Trims)> sent = [];
    private readonly Dictionary<string, (string[] Before, string[] After)> applied = [];
    private readonly Dictionary<string, string> attemptByContents = [];

    public void OnSent(SimCommand command, bool trims) => sent[command.Attempt] = (command, trims);

    /// <summary>The command of a log entry has been committed and applied.</summary>
    public void OnApplied(ReadOnlySpan<byte> command)
    {
        var args = DecodedCommand.Of(command);
        if (!WriteBatch.TryRead(args, out _, out var first))
        {
            Apply(args);
            return;
        }

        for (var i = first; i < args.Count; i++)
        {
            Apply(DecodedCommand.Of(args[i]));
        }
    }

    /// <summary>The attempt that left these elements; null if there are none, and their list if no write left them.</summary>
    public string? ValueOf(string key, string[] elements)
    {
        var contents = Show(KeyCommands.InOrder(key, elements));
        return elements.Length == 0 ? null : attemptByContents.GetValueOrDefault(contents, contents);
    }

    /// <summary>An acknowledged job has read its key before and after its write.</summary>
    public void CheckReads(SimCommand command, string[] elements)
    {
        ledger.OnDone(command.Key, command.Attempt);
        var (before, after) = applied[command.Attempt];
        if (!KeyCommands.InOrder(command.Key, elements.Take(before.Length)).SequenceEqual(before)
            || !KeyCommands.InOrder(command.Key, elements.Skip(before.Length)).SequenceEqual(after))
        {
            throw new SimulationFailedException(
                Invariant.JobsAreAtomic,
                $"{command.Attempt} read {Show(elements)} in {command.Key}, not {Show(before)} and {Show(after)}.");
        }
    }

    private static string Show(string[] elements) => $"[{string.Join(' ', elements)}]";

    private void Apply(CommandArgs args)
    {
        if (KeyCommands.AttemptOf(args[0], args[args.Count - 1]) is not { } attempt)
        {
            return;
        }

        var (command, trims) = sent[attempt];
        var before = ledger.Latest(command.Key) is { } latest ? applied[latest].After : [];
        var kept = before.Skip(trims && before.Length >= TrimAt ? 1 : 0);
        var after = command.Removes ? [] : KeyCommands.InOrder(command.Key, kept.Append(attempt));
        ledger.OnApplied(command.Key, attempt, command.Value);
        applied[attempt] = (before, after);
        attemptByContents[Show(after)] = attempt;
    }
}
