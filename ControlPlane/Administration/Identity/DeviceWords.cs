namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>What a browser or program calls itself, in words that a person knows.</summary>
internal static class DeviceWords
{
    private const int Longest = 40;

    // In this order: Edge and Opera call themselves Chrome too, and all of these Safari.
    private static readonly (string Mark, string Name)[] Browsers =
        [("Edg/", "Edge"), ("OPR/", "Opera"), ("Firefox/", "Firefox"), ("FxiOS/", "Firefox"), ("Chrome/", "Chrome"), ("CriOS/", "Chrome"), ("Safari/", "Safari")];

    private static readonly (string Mark, string Name)[] Systems =
        [("Windows", "Windows"), ("Android", "Android"), ("iPhone", "iPhone"), ("iPad", "iPad"), ("Mac OS X", "macOS"), ("CrOS", "ChromeOS"), ("Linux", "Linux")];

    /// <summary>"Firefox on Linux"; the first word where it is no known browser ("curl"), and "unknown" without any.</summary>
    public static string Of(string? userAgent)
    {
        var agent = userAgent?.Trim() ?? "";
        string? Find((string Mark, string Name)[] known) => known.FirstOrDefault(k => agent.Contains(k.Mark, StringComparison.Ordinal)).Name;
        if (Find(Browsers) is { } browser)
        {
            return Find(Systems) is { } system ? $"{browser} on {system}" : browser;
        }

        var first = new string([.. agent.TakeWhile(c => c is > ' ' and < (char)127 and not '/')]);
        return first.Length == 0 ? "unknown" : first.Length > Longest ? first[..Longest] : first;
    }
}
