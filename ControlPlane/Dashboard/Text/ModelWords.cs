using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Text;

/// <summary>The standard names of the forecasting models.</summary>
internal static class ModelWords
{
    private const string Smoothing = "smoothing ";

    private static readonly Dictionary<string, string> Words = new(StringComparer.Ordinal)
    {
        ["zero"] = "None (no load)",
        ["last value"] = "Naive (last value)",
        ["profile regression"] = "Seasonal profile regression",
        ["profile regression (log)"] = "Seasonal profile regression (log)",
        ["profile with level"] = "Seasonal profile with level",
        ["piecewise trend and seasons (Prophet)"] = "Piecewise trend (Prophet-style)",
    };

    /// <summary>The display name of a model. One that is not listed keeps its own name, capitalised.</summary>
    public static string Of(string name) => name.StartsWith(Smoothing, StringComparison.Ordinal)
        ? $"Exponential smoothing (α = {name[Smoothing.Length..]})"
        : Words.GetValueOrDefault(name) ?? Show.Sentence(name);
}
