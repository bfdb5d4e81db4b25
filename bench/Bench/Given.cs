using System.CommandLine;
using System.Globalization;

namespace ShardConsole.Bench;

/// <summary>Options of benchmarks: each has a usual value, which the help shows, and refuses what makes no sense.</summary>
internal static class Given
{
    /// <summary>A whole number.</summary>
    public static Option<int> Whole(string name, int usual, string about, int least = 1) =>
        Checked(new Option<int>(name) { Description = about, DefaultValueFactory = _ => usual }, least, int.MaxValue);

    /// <summary>A number.</summary>
    public static Option<double> Number(string name, double usual, string about, double least = 0, double most = double.MaxValue) =>
        Checked(new Option<double>(name) { Description = about, DefaultValueFactory = _ => usual }, least, most);

    /// <summary>A text.</summary>
    public static Option<string> Text(string name, string usual, string about) => new(name) { Description = about, DefaultValueFactory = _ => usual };

    /// <summary>One of these words, or none: all of them.</summary>
    public static Option<string?> Only(string about, params string[] words)
    {
        var option = new Option<string?>("--only") { Description = about };
        return option.AcceptOnlyFromAmong(words);
    }

    /// <summary>The folder of series or request logs; it is not part of the project.</summary>
    public static Option<DirectoryInfo> Data(string about, params string[] below)
    {
        var option = new Option<DirectoryInfo>("--data") { Description = about, DefaultValueFactory = _ => new DirectoryInfo(Path.Combine(["..", "shared", "data", .. below])) };
        option.Validators.Add(given =>
        {
            if (given.GetValueOrDefault<DirectoryInfo>() is { Exists: false } folder)
            {
                given.AddError($"There is no folder {folder}; name one with --data.");
            }
        });
        return option;
    }

    private static Option<T> Checked<T>(Option<T> option, T least, T most)
        where T : IComparable<T>, IParsable<T>
    {
        option.Validators.Add(given =>
        {
            // What is no number is refused by the parser itself.
            if (given.Tokens is [var token] && T.TryParse(token.Value, CultureInfo.InvariantCulture, out var value) && (value.CompareTo(least) < 0 || value.CompareTo(most) > 0))
            {
                given.AddError(value.CompareTo(least) < 0 ? $"{option.Name} {value} is less than {least}." : $"{option.Name} {value} is more than {most}.");
            }
        });
        return option;
    }

    /// <summary>The traces of the benchmark "weeks".</summary>
    public static Option<DirectoryInfo> Tenants() => new("--tenants")
    {
        Description = "The folder of the tenants' traces; they are left out if it is missing",
        DefaultValueFactory = _ => new DirectoryInfo(Path.Combine("..", "shared", "weeks")),
    };
}
