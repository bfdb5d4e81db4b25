namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>Which time the heatmap shows: one of the usual ranges that end with the forecast, or a span by its two ends.</summary>
public sealed partial class HeatmapPage
{
    private bool choosingRange;

    private HeatmapView Opening => HeatmapView.Fitting(Queries.Summary().Now - History.Oldest ?? TimeSpan.Zero);

    // What is shown, as the form's first answer.
    private (DateTimeOffset From, DateTimeOffset To) Span =>
        View is { From: { } from, To: { } to } ? (from, to) : (Queries.Summary().Now - View.Range, Queries.Summary().Now.AddHours(View.AheadHours));

    private DateTimeOffset ForecastEnd =>
        Forecasts.Latest(View.Metric) is { Starts.Count: > 0 } frame && frame.Starts[^1] + frame.Spans[^1] is var end && end > Queries.Summary().Now ? end : Queries.Summary().Now;

    private void PickRange(string word)
    {
        choosingRange = word == HeatmapChoices.CustomRange && !choosingRange;
        if (word != HeatmapChoices.CustomRange)
        {
            Go(View.WithRange(HeatmapChoices.RangeOf(word)));
        }
    }

    private void ShowRange((DateTimeOffset From, DateTimeOffset To) span)
    {
        choosingRange = false;
        Go(View with { From = span.From, To = span.To });
    }
}
