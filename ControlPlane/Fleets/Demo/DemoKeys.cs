using System.Globalization;
using System.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>
/// The keys of a marketplace with one shop per segment, such as <c>cart:{tickets-316}:4</c>. Ticket shops cause the day's first peak, and
/// pizza shops the second.
/// </summary>
internal sealed class DemoKeys
{
    private static readonly string[] PeakTrades = ["tickets", "pizza"];
    private static readonly string[] QuietTrades = ["books", "shoes", "toys", "garden", "tools", "bikes", "tea"];
    private static readonly string[] Prefixes = ["cart", "product", "price", "session"];

    private readonly string[] shops;

    public DemoKeys(ShardMap map)
    {
        var trades = Enumerable.Range(0, map.SegmentCount).Select(segment => QuietTrades[segment % QuietTrades.Length]).ToArray();
        foreach (var (hot, trade) in DemoWorkload.HotSegmentsOf(map).Zip(PeakTrades))
        {
            Array.ForEach(hot, segment => trades[segment] = trade);
        }

        // A shop gets the first number with which its name hashes to its segment.
        shops = new string[trades.Length];
        foreach (var (trade, count) in trades.CountBy(trade => trade))
        {
            for (int number = 1, missing = count; missing > 0; number++)
            {
                var shop = string.Create(CultureInfo.InvariantCulture, $"{trade}-{number}");
                var segment = SegmentId.OfSlot(Slot.Of(Encoding.ASCII.GetBytes(shop)), shops.Length).Value;
                if (trades[segment] == trade && shops[segment] is null)
                {
                    shops[segment] = shop;
                    missing--;
                }
            }
        }
    }

    /// <summary>The key of a segment's bitmap.</summary>
    public string BitmapOf(int segment) => $"visitors:{{{shops[segment]}}}";

    /// <summary>Key number <paramref name="number"/> of a segment.</summary>
    public string Of(int segment, int number) =>
        string.Create(CultureInfo.InvariantCulture, $"{Prefixes[number % Prefixes.Length]}:{{{shops[segment]}}}:{number}");
}
