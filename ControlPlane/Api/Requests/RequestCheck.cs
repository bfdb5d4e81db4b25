using System.Globalization;
using ShardConsole.ControlPlane.Api.Answers;

namespace ShardConsole.ControlPlane.Api.Requests;

/// <summary>Collects what is wrong with a request, field by field, so that all of it is answered at once.</summary>
internal sealed class RequestCheck
{
    private readonly Dictionary<string, string[]> problems = [];

    /// <summary>The 400 that names each field, or null when nothing is wrong.</summary>
    public IResult? Refusal => problems.Count == 0 ? null : Refusals.Invalid(problems);

    /// <summary>Notes a problem of a field; the first one of a field counts.</summary>
    public void Add(string field, string problem) => problems.TryAdd(field, [problem]);

    /// <summary>What the body repeats of the address must be the same; it may be left out.</summary>
    public void Same(string field, string? inBody, string inAddress)
    {
        if (inBody is not null && inBody != inAddress)
        {
            Add(field, $"The body has \"{inBody}\", but the URL has \"{inAddress}\".");
        }
    }

    /// <summary>A whole number in a range, or <paramref name="otherwise"/> where it is left out.</summary>
    public int Number(string field, int? value, int otherwise, int min, int max)
    {
        if (value is { } given && (given < min || given > max))
        {
            Add(field, $"{given} is outside {min}..{max}.");
        }

        return value ?? otherwise;
    }

    /// <summary>A moment in ISO 8601 or Unix seconds, or <paramref name="otherwise"/> where it is left out.</summary>
    public DateTimeOffset Time(string field, string? text, DateTimeOffset otherwise)
    {
        if (string.IsNullOrEmpty(text))
        {
            return otherwise;
        }

        // A "+" of an offset that was not escaped arrives as a space.
        if (DateTimeOffset.TryParse(text.Replace(' ', '+'), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal, out var at)
            || DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal, out at))
        {
            return Within(field, at, otherwise);
        }

        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var seconds) && seconds is > -62_135_596_800 and < 253_402_300_800)
        {
            return Within(field, DateTimeOffset.FromUnixTimeSeconds(seconds), otherwise);
        }

        Add(field, $"\"{text}\" is not a valid time. Use ISO 8601 (2026-03-02T12:00:00Z) or Unix seconds.");
        return otherwise;
    }

    /// <summary>A word of an enumeration, in any case, or <paramref name="otherwise"/> where it is left out.</summary>
    /// <remarks>A refusal also lists <paramref name="otherWords"/>, which the caller has already handled.</remarks>
    public T Word<T>(string field, string? text, T otherwise, params string[] otherWords)
        where T : struct, Enum
    {
        if (string.IsNullOrEmpty(text))
        {
            return otherwise;
        }

        if (char.IsAsciiLetter(text[0]) && Enum.TryParse<T>(text, ignoreCase: true, out var value) && Enum.IsDefined(value))
        {
            return value;
        }

        var words = otherWords.Concat(Enum.GetNames<T>().Select(n => char.ToLowerInvariant(n[0]) + n[1..]));
        Add(field, $"\"{text}\" is not one of {string.Join(", ", words)}.");
        return otherwise;
    }

    /// <summary>A text of bounded length; empty where it is left out.</summary>
    public string Text(string field, string? text, int min, int max)
    {
        var trimmed = text?.Trim() ?? "";
        if (trimmed.Length < min || trimmed.Length > max)
        {
            Add(field, min == 0 ? $"Must be at most {max} characters." : $"Must be {min} to {max} characters.");
        }

        return trimmed;
    }

    // Hours and days are added to a moment and taken from it: that must not leave the calendar.
    private DateTimeOffset Within(string field, DateTimeOffset at, DateTimeOffset otherwise)
    {
        if (at.Year is >= 1970 and <= 9998)
        {
            return at;
        }

        Add(field, $"{at:O} is outside the years 1970 to 9998.");
        return otherwise;
    }
}
