using System.Globalization;
using System.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>
/// The keys of a marketplace with one shop per segment, such as <c>cart:{tickets-316}:4</c>. Ticket shops have a daily sale, and
/// pizza shops a dinner rush. Users, such as <c>user:17</c>, have no hash tag, nor has the hot key, a poll.
/// </summary>
internal sealed class DemoKeys
{
    private const int UserNumber = 3;

    private static readonly string[] PeakTrades = ["tickets", "pizza"];
    private static readonly string[] QuietTrades = ["books", "shoes", "toys", "garden", "tools", "bikes", "tea"];
    private static readonly string[] Prefixes = ["cart", "product", "price", "session"];

    private readonly string[] shops;
    private readonly string[] untagged;

    public DemoKeys(ShardMap map)
    {
        var trades = Enumerable.Range(0, map.SegmentCount).Select(segment => QuietTrades[segment % QuietTrades.Length]).ToArray();
        foreach (var (hot, trade) in DemoWorkload.HotSegmentsOf(map).Zip(PeakTrades))
        {
            Array.ForEach(hot, segment => trades[segment] = trade);
        }

        shops = Numbered(trades, '-');
        HotSegment = DemoWorkload.HotKeySegmentOf(map);
        untagged = Numbered([.. trades.Select((_, segment) => segment == HotSegment ? "poll" : "user")], ':');
    }

    /// <summary>The segment whose bitmap is the hot key.</summary>
    public int HotSegment { get; }

    /// <summary>The key of a segment's bitmap.</summary>
    public string BitmapOf(int segment) => segment == HotSegment ? untagged[segment] : $"visitors:{{{shops[segment]}}}";

    /// <summary>Key number <paramref name="number"/> of a segment.</summary>
    public string Of(int segment, int number) => number == UserNumber && segment != HotSegment ? untagged[segment]
        : string.Create(CultureInfo.InvariantCulture, $"{Prefixes[number % Prefixes.Length]}:{{{shops[segment]}}}:{number}");

    // Each segment's word gets the first number with which it hashes to that segment.
    private static string[] Numbered(string[] words, char separator)
    {
        var names = new string[words.Length];
        foreach (var (word, count) in words.CountBy(word => word))
        {
            for (int number = 1, missing = count; missing > 0; number++)
            {
                var name = string.Create(CultureInfo.InvariantCulture, $"{word}{separator}{number}");
                var segment = SegmentId.OfSlot(Slot.Of(Encoding.ASCII.GetBytes(name)), names.Length).Value;
                if (words[segment] == word && names[segment] is null)
                {
                    names[segment] = name;
                    missing--;
                }
            }
        }

        return names;
    }
}
