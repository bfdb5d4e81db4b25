using System.Text.Json;
using ShardConsole.ControlPlane.Administration.Settings.Core;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Settings;

/// <summary>Windows, policies and constraints: lists of rules that are told apart by their names. Pure.</summary>
internal static class NamedRules
{
    /// <summary>Names of the rules that were added, changed or removed.</summary>
    public static IReadOnlyList<string> Changed<T>(IReadOnlyList<T> before, IReadOnlyList<T> after, Func<T, string> name) =>
        [.. before.Concat(after).Select(name).Distinct().Where(n => Text(before, name, n) != Text(after, name, n))];

    /// <summary>
    /// What somebody has changed here, put into what somebody else has saved meanwhile: each rule is as it was changed last by whoever changed it, and as it is here where both did.
    /// </summary>
    /// <param name="before">What both began with.</param>
    /// <param name="both">Takes the names of the rules that both have changed, and not to the same.</param>
    public static IReadOnlyList<T> Merge<T>(IReadOnlyList<T> before, IReadOnlyList<T> here, IReadOnlyList<T> saved, Func<T, string> name, ISet<string> both)
    {
        var mine = Changed(before, here, name);
        both.UnionWith(Changed(before, saved, name).Intersect(mine).Intersect(Changed(here, saved, name)));
        return
        [
            .. saved.SelectMany(s => mine.Contains(name(s)) ? here.Where(h => name(h) == name(s)) : [s]),
            .. here.Where(h => mine.Contains(name(h)) && saved.All(s => name(s) != name(h))),
        ];
    }

    private static string Text<T>(IReadOnlyList<T> all, Func<T, string> name, string of) => JsonSerializer.Serialize(all.Where(x => name(x) == of), SettingsJson.Options);
}
