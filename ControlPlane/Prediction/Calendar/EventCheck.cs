using System.Globalization;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Prediction.Calendar;

/// <summary>An event with what it concerns.</summary>
/// <param name="Id">Row of the calendar.</param>
/// <param name="FactorInForce">Null while nothing is known.</param>
/// <param name="IsNew">The history was not asked yet whether it knows the event.</param>
internal sealed record ScopedEvent(long Id, CalendarEvent Event, EventScope Scope, double? FactorInForce, bool IsNew);

/// <summary>Reads events from words, with what is wrong with them.</summary>
internal static class EventCheck
{
    public const int MaxName = 100;

    /// <summary>The first problem as "field: what is wrong"; null when there is none.</summary>
    public static string? Problem(EventInput input, int segmentCount)
    {
        if (input.Name.Length is 0 or > MaxName)
        {
            return $"name: must have 1 to {MaxName} characters.";
        }

        if (!EventRule.TryParse(input.Rule, out var rule))
        {
            return $"rule: \"{input.Rule}\" is not valid; write {EventRule.Forms}.";
        }

        var longest = CalendarEvent.MaxLengthOf(rule).TotalMinutes;
        if (!(input.Minutes > 0 && input.Minutes <= longest))
        {
            return string.Create(CultureInfo.InvariantCulture, $"minutes: {input.Minutes} is outside (0, {longest}]{(rule.Repeat == EventRepeat.Daily ? " for a daily event" : "")}.");
        }

        if (!TimeZones.TryFind(input.Zone, out _))
        {
            return $"zone: \"{input.Zone}\" {TimeZones.NotFound}";
        }

        if (input.Factor is { } factor && !(factor >= 1 / CalendarEvent.MaxFactor && factor <= CalendarEvent.MaxFactor))
        {
            return string.Create(CultureInfo.InvariantCulture, $"factor: {factor} is outside {1 / CalendarEvent.MaxFactor}..{CalendarEvent.MaxFactor}; omit it to have it learnt.");
        }

        var (scope, problem) = EventScope.Parse(input.Scope, segmentCount);
        return scope is null ? $"scope: {problem}."
            : rule.Mark != HistoryMark.Keep ? null
            : scope.Segments is not null ? $"scope: \"{input.Scope}\" is not valid; 'keep' applies to all segments, so write all."
            : input.Factor is not null ? "factor: 'keep' does not change the load; omit the factor." : null;
    }

    /// <summary>The event with its rule in the standard spelling and its length in whole seconds. Invalid parts stay as they are.</summary>
    public static EventInput AsStored(EventInput input) => input with
    {
        Rule = EventRule.TryParse(input.Rule, out var rule) ? rule.ToString() : input.Rule,
        Minutes = input.Minutes > 0 ? Math.Max(1, Math.Round(input.Minutes * 60)) / 60 : input.Minutes,
        Scope = input.Scope.Trim(),
    };

    /// <summary>A row as an event; null where a row of another time cannot be read any more (a zone that this machine lacks, another number of segments).</summary>
    public static ScopedEvent? Read(EventRow row, int segmentCount, SlotLayout? layout = null)
    {
        if (!EventRule.TryParse(row.Rule, out var rule) || !TimeZones.TryFind(row.Zone, out var zone) || EventScope.Parse(row.Scope, segmentCount, layout).Scope is not { } scope)
        {
            return null;
        }

        var known = new CalendarEvent(row.Name, rule, TimeSpan.FromSeconds(row.LengthSeconds), zone, row.Factor) { Since = row.Since ?? DateTimeOffset.UnixEpoch };
        return new ScopedEvent(row.Id, known, scope, row.FactorInForce, row.Since is null);
    }
}
