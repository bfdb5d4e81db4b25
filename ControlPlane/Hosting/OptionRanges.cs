using System.CommandLine;
using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Reflection;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>Checks the <see cref="RangeAttribute"/>s of all options. The library's own messages lack the value and the flag.</summary>
internal static class OptionRanges
{
    // Each property of HostSettings has the name of its section.
    public static IEnumerable<string> Problems(HostSettings settings) =>
        from section in typeof(HostSettings).GetProperties()
        from option in section.PropertyType.GetProperties()
        from range in option.GetCustomAttributes<RangeAttribute>()
        let value = option.GetValue(section.GetValue(settings))
        where !range.IsValid(value)
        select Message($"{section.Name}:{option.Name}", value, range);

    /// <summary>"1..100", "at least 1" or "above 0".</summary>
    public static string Describe(RangeAttribute range)
    {
        if (range.Maximum is not (>= double.MaxValue))
        {
            return string.Create(CultureInfo.InvariantCulture, $"{range.Minimum}..{range.Maximum}");
        }

        return string.Create(CultureInfo.InvariantCulture, $"{(range.MinimumIsExclusive ? "above" : "at least")} {range.Minimum}");
    }

    private static string Message(string key, object? value, RangeAttribute range)
    {
        var name = new RunOptions(new RootCommand()).FlagOf(key) is { } flag ? $"{flag} ({key})" : key;
        return string.Create(CultureInfo.InvariantCulture, $"{name} is {value}; it must be {Describe(range)}.");
    }
}
