using System.CommandLine;
using System.Globalization;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using Spectre.Console;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>"capacity": how many primaries are needed, and when.</summary>
internal static class CapacityCommand
{
    public static Command Create(Func<CommandHost> host)
    {
        var verb = new Verb("capacity", "Shows the primaries needed for each hour of the next day, and each day of the next weeks.", host);
        var factor = new Option<double?>("--factor") { Description = "What if the traffic is multiplied by this, 0.01..100" };
        var day = new Option<string>("--day") { Description = "Apply --factor to one day only, such as 2026-03-06" };
        verb.Command.With(factor, day);
        return verb.Runs(run => RunAsync(run, run.Parsed.GetValue(factor), run.Parsed.GetValue(day)));
    }

    private static async Task<int> RunAsync(Invocation run, double? factor, string? day)
    {
        (string Name, string? Value)[] query = [("factor", factor?.ToString(CultureInfo.InvariantCulture)), ("day", day)];
        var given = query.Where(q => q.Value is not null).Select(q => $"{q.Name}={Uri.EscapeDataString(q.Value!)}");
        var json = await run.GetAsync($"capacity?{string.Join('&', given)}");
        run.Print.Result(json, () => Print(run.Print, json.Read<CapacityReport>()));
        return ExitCodes.Ok;
    }

    private static void Print(Printer print, CapacityReport report)
    {
        Cell Count(int primaries) => new($"{primaries}", primaries > report.Present ? Color.Yellow : null);

        print.Fields(
        [
            ("Summary", report.Summary), ("Rebalancing", CapacityText.UntilRebalanced(report)),
            .. report.RunsOut.Select(end => ($"{Show.Sentence(CapacityText.Of(end.Resource))} runs out", (Cell)end.At)),
            ("Survives a loss", report.PrimaryLoss is { } loss ? CapacityText.Of(loss, report.At) : null),
            ("Survives a host's loss", report.HostLoss is { } host ? CapacityText.Of(host, "host", report.At) : null),
            ("Survives a zone's loss", report.ZoneLoss is { } zone ? CapacityText.Of(zone, "zone", report.At) : null),
            ("Advice would have saved", report.Savings is { } savings ? CapacityText.Of(savings, report.Nouns) : null),
            ("No resize", report.NoResize),
        ]);
        print.Table(
            ["HOUR", "NEEDED", "PRESENT", "ADVISED", "LIMITED BY", "EVEN SPLIT"],
            report.Needed.Select(hour => new[]
            {
                hour.At, Count(hour.Primaries), hour.Present, hour.Advised, CapacityText.Of(hour.LimitedBy), hour.PrimariesEvenSplit,
            }));
        if (report.Days.Count == 0)
        {
            print.Note($"The weeks ahead need seven complete days of history; there are {report.HistoryDays}.");
            return;
        }

        print.Table(
            ["DAY", "NEEDED", "LOW", "HIGH", "LIMITED BY", "EVENTS"],
            report.Days.Select(d =>
                new[] { $"{d.Day:O}", Count(d.Primaries), d.Low, d.High, CapacityText.Of(d.LimitedBy), string.Join(", ", d.Events) }));
    }
}
