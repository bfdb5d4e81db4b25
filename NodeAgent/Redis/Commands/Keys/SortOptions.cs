using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Keys;

/// <summary>The options of SORT and SORT_RO.</summary>
/// <param name="Error">Null if they are valid.</param>
/// <param name="KeepsOrder">BY without a wildcard: the elements are not sorted.</param>
/// <param name="Count">Negative for all.</param>
/// <param name="Destination">The index of the argument after STORE; 0 if there is none.</param>
internal readonly record struct SortOptions(
    string? Error, bool IsDescending, bool IsAlphabetic, bool KeepsOrder, long Offset, long Count, int Destination)
{
    public static SortOptions Parse(CommandArgs args)
    {
        var options = default(SortOptions) with { Count = -1 };
        for (var i = 2; i < args.Count && options.Error is null; i++)
        {
            var left = args.Count - i - 1;
            if (args.Is(i, "ASC"u8) || args.Is(i, "DESC"u8))
            {
                options = options with { IsDescending = args.Is(i, "DESC"u8) };
            }
            else if (args.Is(i, "ALPHA"u8))
            {
                options = options with { IsAlphabetic = true };
            }
            else if (left >= 2 && args.Is(i, "LIMIT"u8))
            {
                options = RespNumber.TryParseInteger(args[++i], out var offset) && RespNumber.TryParseInteger(args[++i], out var count)
                    ? options with { Offset = offset, Count = count }
                    : options with { Error = Errors.NotInteger };
            }
            else if (left >= 1 && args.Is(i, "STORE"u8) && args.Is(0, "SORT"u8))
            {
                options = options with { Destination = ++i };
            }
            else if (left >= 1 && args.Is(i, "BY"u8))
            {
                options = args[++i].Contains((byte)'*') ? options with { Error = Denied("BY") } : options with { KeepsOrder = true };
            }
            else
            {
                options = options with { Error = left >= 1 && args.Is(i, "GET"u8) ? Denied("GET") : Errors.Syntax };
            }
        }

        return options;
    }

    private static string Denied(string option) => $"ERR {option} option of SORT denied in Cluster mode.";
}
