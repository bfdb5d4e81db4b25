using System.Globalization;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>
/// Numbers as the console writes them: a no-break space before the unit, a narrow one between thousands, at most three significant digits,
/// a true minus sign, and "–" where there is no value.
/// </summary>
internal static class Show
{
    /// <summary>What stands where nothing is known.</summary>
    public const string Nothing = "–";

    private const string Nbsp = "\u00A0";
    private const string Narrow = "\u202F";
    private const string Minus = "\u2212";

    /// <summary>A whole number: "1 024" with a narrow no-break space.</summary>
    public static string Count(long value)
    {
        var digits = Math.Abs(value).ToString("#,0", CultureInfo.InvariantCulture).Replace(",", Narrow, StringComparison.Ordinal);
        return value < 0 ? Minus + digits : digits;
    }

    /// <summary>Three significant digits without trailing zeros: "1.75", "96", "0.42", "&lt; 0.01".</summary>
    public static string Number(double value)
    {
        if (!double.IsFinite(value))
        {
            return Nothing;
        }

        var size = Math.Abs(value);
        if (size > 0 && Math.Round(size, 2) == 0)
        {
            return "<" + Nbsp + "0.01";
        }

        var digits = size >= 99.95 ? 0 : size >= 9.995 ? 1 : 2;
        var rounded = Math.Round(size, digits);
        var text = rounded >= 1000
            ? Count((long)rounded)
            : rounded.ToString(digits switch { 0 => "0", 1 => "0.#", _ => "0.##" }, CultureInfo.InvariantCulture);
        return value < 0 && rounded > 0 ? Minus + text : text;
    }

    /// <summary>Exactly two decimals, for figures that are compared with each other: "1.75", "0.40".</summary>
    public static string Ratio(double value) => double.IsFinite(value) ? value.ToString("0.00", CultureInfo.InvariantCulture) : Nothing;

    /// <summary>A multiple: "5.46×". A shard's load is one of its threshold, so that it cannot be read as a node's utilisation.</summary>
    public static string Times(double ratio) => double.IsFinite(ratio) ? Number(ratio) + "×" : Nothing;

    /// <summary>A rate with k or M: "96 k ops/s".</summary>
    public static string Rate(double value, string unit)
    {
        if (!double.IsFinite(value))
        {
            return Nothing;
        }

        return Compact(value) + Nbsp + unit;
    }

    /// <summary>A large number with k, M or G: "24.6 M".</summary>
    public static string Compact(double value) => Math.Abs(value) switch
    {
        double.PositiveInfinity => Nothing,
        >= 999_500_000 => Number(value / 1e9) + Nbsp + "G",
        >= 999_500 => Number(value / 1e6) + Nbsp + "M",
        >= 9_995 => Number(value / 1e3) + Nbsp + "k",
        _ => Number(value),
    };

    /// <summary>Decimal bytes: "2.1 GB" is 2.1 × 10⁹.</summary>
    public static string Bytes(double value)
    {
        if (!double.IsFinite(value))
        {
            return Nothing;
        }

        string[] units = ["B", "kB", "MB", "GB", "TB", "PB"];
        var size = Math.Abs(value);
        if (size is > 0 and <= 0.5)
        {
            return "<" + Nbsp + "1" + Nbsp + units[0];
        }

        var unit = 0;
        while (size >= 999.5 && unit < units.Length - 1)
        {
            size /= 1000;
            unit++;
        }

        var digits = size >= 99.95 || unit == 0 ? 0 : 1;
        var text = Math.Round(size, digits).ToString(digits == 0 ? "0" : "0.#", CultureInfo.InvariantCulture);
        return (value < 0 ? Minus : "") + text + Nbsp + units[unit];
    }

    /// <summary>Bytes a second.</summary>
    public static string ByteRate(double value) => double.IsFinite(value) ? Bytes(value) + "/s" : Nothing;

    /// <summary>A ratio as per cent without decimals: 0.914 is "91 %".</summary>
    public static string Percent(double ratio) =>
        double.IsFinite(ratio) ? WholePercent(ratio) + Nbsp + "%" : Nothing;

    /// <summary>A ratio as per cent with one decimal, for what is close to a promise: "89.4 %".</summary>
    public static string PercentFine(double ratio) => double.IsFinite(ratio) ? (100 * ratio).ToString("0.0", CultureInfo.InvariantCulture) + Nbsp + "%" : Nothing;

    /// <summary>The number of <see cref="Percent"/> alone, for "32 → 91 %".</summary>
    public static string WholePercent(double ratio)
    {
        if (!double.IsFinite(ratio))
        {
            return Nothing;
        }

        var whole = (long)Math.Round(ratio * 100);
        return whole == 0 && ratio > 0 ? "<" + Nbsp + "1" : Count(whole);
    }

    /// <summary>A change as per cent with its sign: "+42 %", "−6 %".</summary>
    public static string Change(double ratio)
    {
        if (!double.IsFinite(ratio))
        {
            return Nothing;
        }

        var whole = (long)Math.Round(ratio * 100);
        return (whole > 0 ? "+" : "") + Count(whole) + Nbsp + "%";
    }

    /// <summary>A load score: "137 millicores", from 1000 on "3.5 cores".</summary>
    public static string Score(double millicores)
    {
        if (!double.IsFinite(millicores))
        {
            return Nothing;
        }

        var (number, unit) = Math.Abs(millicores) >= 999.5 ? (Number(millicores / 1000), "core") : (Number(millicores), "millicore");
        return number + Nbsp + unit + (number == "1" ? "" : "s");
    }

    /// <summary>A length of time: "3.1 ms", "20 s", "4 min", "1 h 05 min", "2 d 03 h".</summary>
    public static string Duration(TimeSpan value)
    {
        if (value < TimeSpan.Zero)
        {
            return Minus + Duration(-value);
        }

        if (value.TotalSeconds < 0.9995)
        {
            return value == TimeSpan.Zero ? "0" + Nbsp + "s" : Number(value.TotalMilliseconds) + Nbsp + "ms";
        }

        if (value.TotalSeconds < 59.5)
        {
            return Math.Round(value.TotalSeconds).ToString("0", CultureInfo.InvariantCulture) + Nbsp + "s";
        }

        var minutes = (long)Math.Round(value.TotalMinutes);
        return minutes switch
        {
            < 60 => $"{minutes}{Nbsp}min",
            < 48 * 60 => string.Create(CultureInfo.InvariantCulture, $"{minutes / 60}{Nbsp}h{Nbsp}{minutes % 60:00}{Nbsp}min"),
            _ => string.Create(CultureInfo.InvariantCulture, $"{minutes / 1440}{Nbsp}d{Nbsp}{minutes % 1440 / 60:00}{Nbsp}h"),
        };
    }

    /// <summary>Seconds as a duration; "–" where they are unknown or too many to mean something.</summary>
    public static string Seconds(double seconds) =>
        double.IsFinite(seconds) && Math.Abs(seconds) < 1e9 ? Duration(TimeSpan.FromSeconds(seconds)) : Nothing;

    /// <summary>"1 move", "12 moves".</summary>
    public static string Of(long count, string one, string? many = null) => Count(count) + Nbsp + (count == 1 ? one : many ?? one + "s");

    /// <summary>Slots in the form of CLUSTER NODES as "16–31, 40", cut after <paramref name="most"/> ranges.</summary>
    public static string Slots(string slots, int most = int.MaxValue)
    {
        var ranges = slots.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return ranges.Length == 0 ? Nothing : string.Join(", ", ranges.Take(most)).Replace('-', '–') + (ranges.Length > most ? ", …" : "");
    }

    /// <summary>A percentage with a decimal below 10 %, where single slots are: "0.4 %".</summary>
    public static string FinePercent(double ratio) =>
        ratio is > 0 and < 0.0995 ? FormattableString.Invariant($"{100 * ratio:0.0}\u00A0%") : Percent(ratio);

    /// <summary>A state as pages and REST spell it: "alive", "leader".</summary>
    public static string Word(Enum state) => state.ToString().ToLowerInvariant();

    /// <summary>One of the things that a plan does: "move", "leader transfer" or "replica move" where it does only that, else "action".</summary>
    public static string OneOf(PlanSummary plan) => (plan.Moves > 0, plan.Transfers > 0, plan.Replacements > 0) switch
    {
        (true, false, false) => "move",
        (false, true, false) => "leader transfer",
        (false, false, true) => "replica move",
        _ => "action",
    };

    /// <summary>"12 moves", "1 leader transfer and 12 moves", "3 replica moves": what a plan does.</summary>
    public static string Actions(PlanSummary plan)
    {
        if (plan.Resize is { } resize)
        {
            return CapacityText.Of(resize);
        }

        string[] parts =
        [
            .. plan.Transfers > 0 ? new[] { Of(plan.Transfers, "leader transfer") } : [],
            .. plan.Moves > 0 || plan.Transfers + plan.Replacements == 0 ? new[] { Of(plan.Moves, "move") } : [],
            .. plan.Replacements > 0 ? new[] { Of(plan.Replacements, "replica move") } : [],
        ];
        return string.Join(" and ", parts);
    }

    /// <summary>"none", "one", "two" … "ten", then digits: for sentences.</summary>
    public static string Word(long count) =>
        count is >= 0 and <= 10 ? ((string[])["none", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"])[count] : Count(count);

    /// <summary>Its first letter in upper case; names of shards and nodes ("s-12", "n3") stay as they are.</summary>
    public static string Sentence(string text) => text.Length == 0 || text is [_, '-' or (>= '0' and <= '9'), ..] ? text : char.ToUpperInvariant(text[0]) + text[1..];
}
