using System.Text.RegularExpressions;

namespace ShardConsole.Bench.Flakes;

/// <summary>Finds the test classes that use real processes, sockets, threads or time, directly or through a helper.</summary>
/// <remarks>It reads the sources, so that a new test needs no marker.</remarks>
internal static partial class RealWorldTests
{
    public static List<string> ClassesIn(string folder)
    {
        // The tidy tests only mention such calls, in order to forbid them.
        var files = Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories)
            .Where(path => Directory.GetParent(path)?.Name != "Tidy").Select(File.ReadAllText).ToList();
        var real = files.Where(file => RealWorld().IsMatch(file)).ToHashSet();
        while (true)
        {
            var types = real.SelectMany(file => TopLevelClass().Matches(file)).Select(match => match.Groups[1].Value).ToHashSet();
            var users = files.Except(real).Where(file => Identifier().Matches(file).Any(name => types.Contains(name.Value))).ToList();
            if (users.Count == 0)
            {
                return [.. types.Order(StringComparer.Ordinal)];
            }

            real.UnionWith(users);
        }
    }

    [GeneratedRegex(
        @"TimeProvider\.System|Task\.(Delay|Run|Yield)|new Thread|Patience\.Limit|ProcessStartInfo|Process\.Start|/bin/sh"
        + @"|System\.Net\.Sockets|WebApplication")]
    private static partial Regex RealWorld();

    [GeneratedRegex(@"^(?:public|internal) (?:\w+ )*class (\w+)", RegexOptions.Multiline)]
    private static partial Regex TopLevelClass();

    [GeneratedRegex(@"\b[A-Z]\w+")]
    private static partial Regex Identifier();
}
