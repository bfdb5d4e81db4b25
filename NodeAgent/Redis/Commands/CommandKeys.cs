using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Commands;

/// <summary>Finds the keys of a call and their hash slot.</summary>
internal static class CommandKeys
{
    /// <summary>The slot of a call without keys.</summary>
    public const int NoSlot = -1;

    /// <summary>Returns the error that refuses the call, or null if its keys are valid and share a slot.</summary>
    /// <param name="firstKey">The index of the first key; 0 if there is none.</param>
    public static string? Locate(CommandSpec spec, CommandArgs args, int maxKeyBytes, out int slot, out int firstKey)
    {
        (slot, firstKey) = (NoSlot, spec.FirstKey);
        var error = firstKey > 0 ? Join(args, firstKey, spec.KeysEnd(args.Count), spec.KeyStep, maxKeyBytes, ref slot) : null;
        if (spec.MovableKeys is null || error is not null)
        {
            return error;
        }

        error = spec.MovableKeys(args, out var first, out var end);
        firstKey = firstKey == 0 && end > first ? first : firstKey;
        return error ?? Join(args, first, end, 1, maxKeyBytes, ref slot);
    }

    /// <summary>The indexes of a call's keys; null if its arguments do not say where they are.</summary>
    public static List<int>? Indexes(CommandSpec spec, CommandArgs args)
    {
        var (first, end) = (0, 0);
        if (spec.MovableKeys?.Invoke(args, out first, out end) is not null)
        {
            return null;
        }

        var indexes = new List<int>();
        for (var i = spec.FirstKey; i < spec.KeysEnd(args.Count); i += spec.KeyStep)
        {
            indexes.Add(i);
        }

        indexes.AddRange(Enumerable.Range(first, end - first));
        return indexes;
    }

    private static string? Join(CommandArgs args, int first, int end, int step, int maxKeyBytes, ref int slot)
    {
        for (var i = first; i < end; i += step)
        {
            if (args[i].Length > maxKeyBytes)
            {
                return $"ERR key of {args[i].Length} bytes is over the limit of {maxKeyBytes} bytes "
                    + $"({ClientProtocolOptions.Section}:{nameof(ClientProtocolOptions.MaxKeyBytes)})";
            }

            var next = Slot.Of(args[i]);
            if (slot != NoSlot && slot != next)
            {
                return Replies.CrossSlot;
            }

            slot = next;
        }

        return null;
    }
}
