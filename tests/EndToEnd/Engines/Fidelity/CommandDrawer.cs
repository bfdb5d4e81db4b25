using System.Globalization;

namespace ShardConsole.EndToEnd.Engines.Fidelity;

/// <summary>
/// Draws calls from the commands' documented syntax, so a new command needs no new code. Values come from small pools, which makes
/// calls meet each other's keys, members and entries. No value lets the result depend on when the call runs.
/// </summary>
/// <param name="dump">A valid argument for RESTORE.</param>
internal sealed class CommandDrawer(Random random, int databases, string dump, DateTimeOffset start)
{
    /// <summary>Expiry times differ by multiples of this.</summary>
    public const long ExpiryStepMs = 1_800_000;

    private const int DrawsPerKey = 20;

    private static readonly string[] Types = ["string", "list", "set", "sorted-set", "hash", "stream"];

    /// <summary>A stream's newest ids, by key.</summary>
    private readonly Dictionary<string, List<string>> entries = [];

    private WriteCommand command = null!;
    private List<string> words = [];
    private string? firstKey;
    private int slot;
    private int repeats;
    private int draws;

    public static string Key(int slot, string group, int number) => $"{EngineCluster.Key(slot)}:{group}:{number}";

    public string[] Draw(WriteCommand next, int inSlot)
    {
        (command, slot, firstKey) = (next, inSlot, null);
        words = [.. next.Name.Split('|')];
        draws++;
        repeats = random.Next(1, 3);
        Array.ForEach(next.Arguments, Add);
        return [.. words];
    }

    /// <summary>Lets later calls name an entry that XADD has created.</summary>
    public void Remember(string key, string id) => entries[key] = [.. entries.GetValueOrDefault(key, []).TakeLast(7), id];

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private string Pick(params string[] choices) => choices[random.Next(choices.Length)];

    private void Add(CommandArgument argument)
    {
        // SORT's patterns would order a set by its hash table.
        if (argument.Type == "pattern" || (argument.Flags.Contains("optional") && random.Next(3) > 0))
        {
            return;
        }

        var count = argument.Flags.Contains("multiple") ? repeats : 1;
        for (var i = 0; i < count; i++)
        {
            if (argument.Token is { } token && (i == 0 || argument.Flags.Contains("multiple_token")))
            {
                words.Add(token);
            }

            AddValue(argument);
        }
    }

    private void AddValue(CommandArgument argument)
    {
        switch (argument.Type)
        {
            case "pure-token":
                break;
            case "block":
                Array.ForEach(argument.Parts, Add);
                break;
            case "oneof":
                Add(argument.Parts[random.Next(argument.Parts.Length)]);
                break;
            case "key":
                words.Add(DrawKey());
                break;
            default:
                words.Add(Time(argument) ?? Value(argument));
                break;
        }
    }

    private string DrawKey()
    {
        var group = command.Group == "generic" || random.Next(50) == 0 ? Pick(Types) : command.Group;

        // Later writes can hide a lost one, so a third of the keys are used only for a short while.
        var key = Key(slot, group, random.Next(3) == 0 ? 3 + (draws / DrawsPerKey) : random.Next(3));
        firstKey ??= key;
        return key;
    }

    // Relative times are whole hours, and absolute ones lie between them, so that GT and LT decide alike at any moment of the test.
    private string? Time(CommandArgument argument)
    {
        var relativeMs = 2 * ExpiryStepMs * random.Next(2, 6);
        var absoluteMs = random.Next(8) == 0 ? 1000 : start.ToUnixTimeMilliseconds() + relativeMs + ExpiryStepMs;
        return (argument.Token is "EX" or "PX" or "EXAT" or "PXAT" or "BLOCK" ? argument.Token : argument.Name) switch
        {
            "BLOCK" => "1",
            "timeout" => "0.001",
            "min-idle-time" => "0",
            "EX" or "seconds" or "idmp-duration" => Text(relativeMs / 1000),
            "PX" or "milliseconds" => Text(relativeMs),
            "ttl" => Pick("0", Text(relativeMs)),
            "EXAT" or "unix-time-seconds" => Text(absoluteMs / 1000),
            "PXAT" or "unix-time-milliseconds" => Text(absoluteMs),
            _ => null,
        };
    }

    private string Value(CommandArgument argument) => (argument.Name, argument.Type) switch
    {
        ("numkeys" or "numfields" or "numids" or "nummembers" or "dim", _) => Text(repeats),
        ("db" or "destination-db", _) => Text(random.Next(databases)),
        ("serialized-value", _) => dump,
        ("ifdeq-digest" or "ifdne-digest", _) => "0123456789abcdef",
        ("group", _) => Pick("g0", "g0", "g1"),
        ("id", _) when command.Name == "xadd" => "*",
        ("id", _) when command.Name == "xreadgroup" => Pick(">", ">", "0"),
        ("id" or "last-id" or "lastid" or "max-deleted-id" or "stream-id" or "start", "string") => EntryId(),
        ("threshold", _) => words.Contains("MINID") ? EntryId() : Pick("8", "590", "590", "590"),
        ("min", "string") => Pick("-", "[1", "0"),
        ("max", "string") => Pick("+", "[3", "2"),
        ("encoding", _) => Pick("u4", "i8"),
        ("subcommand", _) => "TODENSE",
        ("attributes" or "json", _) => $"{{\"a\":{random.Next(3)}}}",
        ("radius" or "width" or "height", _) => "500",
        ("stop" or "end", _) => Pick("-1", "1", "3"),
        (_, "integer") => Text(random.Next(4)),
        (_, "double") => Pick("0", "1", "2.5", "3"),
        _ => Pick("0", "1", "2", "3", "4", "a", "b"),
    };

    private string EntryId() => Pick(["0-1", .. entries.GetValueOrDefault(firstKey ?? "", [])]);
}
