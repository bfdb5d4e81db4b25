using System.CommandLine;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using Spectre.Console;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>"incidents" and "silences".</summary>
internal static class IncidentCommands
{
    public static Command Incidents(Func<CommandHost> host)
    {
        var verb = new Verb("incidents", "Lists incidents, newest first.", host);
        var open = new Option<bool>("--open") { Description = "Only those that are open" };
        var from = new Option<string>("--from") { Description = "Only those that lasted until this time or later, as ISO 8601" };
        var to = new Option<string>("--to") { Description = "Only those that had begun by this time" };
        var (limit, reason) = (Verb.Limit(50), Verb.Reason(required: true));
        var id = new Argument<long>("id") { Description = "The incident's number" };
        verb.Add("show", "Shows what rose in an incident, why, what was done, and whether it helped.", async run =>
        {
            var json = await run.GetAsync($"incidents/{run.Parsed.GetValue(id)}");
            run.Print.Result(json, () => Print(run.Print, json.Read<IncidentReport>()));
            return ExitCodes.Ok;
        }).With(id);
        verb.Add("acknowledge", "Acknowledges a loss of data, which resolves its incident.", async run => run.Report(
            await run.PostAsync($"incidents/{run.Parsed.GetValue(id)}/acknowledge", new ReasonBody(run.Parsed.GetValue(reason)))))
            .With(id, reason);
        return verb.Runs(async run =>
        {
            var query = new Dictionary<string, string?>
            {
                ["state"] = run.Parsed.GetValue(open) ? "open" : null,
                ["from"] = run.Parsed.GetValue(from),
                ["to"] = run.Parsed.GetValue(to),
            };
            var filter = QueryString.Create(query.Where(pair => pair.Value is not null));
            var json = await run.ListAsync($"incidents{filter}", run.Parsed.GetValue(limit));
            run.Print.Result(json, () => run.Print.Table(
                ["ID", "STATE", "SEVERITY", "BEGAN", "ENDED", "REASON"],
                json.Read<List<Incident>>().Select(i =>
                    new Cell[] { i.Id, IncidentText.State(i), SeverityOf(i), i.Since, i.ResolvedAt, i.Title })));
            return ExitCodes.Ok;
        }).With(open, from, to, limit);
    }

    public static Command Silences(Func<CommandHost> host)
    {
        var verb = new Verb("silences", "Lists the silences that are in force.", host);
        var server = new Argument<string?>("server")
        {
            Description = "A name from \"nodes\". Default: the whole cluster",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var flushes = new Option<bool>("--flushes") { Description = "Expect FLUSHALL and FLUSHDB, and silence nothing else" };
        var length = new Option<TimeSpan?>("--for")
        {
            Description = "How long, such as 30m or 2h",
            HelpName = "duration",
            Required = true,
            CustomParser = result => WaitOptions.ParseDuration(
                result, "--for", TimeSpan.FromMinutes(result.GetValue(flushes) ? Silence.MaxFlushMinutes : Silence.MaxMinutes)),
        };
        var (reason, id) = (Verb.Reason(required: true), new Argument<long>("id") { Description = "The silence's number" });
        verb.Add("add", "Silences a server or the cluster, as before maintenance.", async run =>
        {
            var minutes = (int)Math.Ceiling(run.Parsed.GetValue(length)!.Value.TotalMinutes);
            var request = new SilenceRequest(
                run.Parsed.GetValue(server), minutes, run.Parsed.GetValue(reason), run.Parsed.GetValue(flushes) ? true : null);
            return run.Report(await run.PostAsync("silences", request));
        }).With(server, length, reason, flushes);
        verb.Add("end", "Ends a silence early.", async run =>
            run.Report(await run.Api.SendAsync(HttpMethod.Delete, $"silences/{run.Parsed.GetValue(id)}", null, run.Cancellation))).With(id);
        return verb.Runs(async run =>
        {
            var json = await run.GetAsync("silences");
            run.Print.Result(json, () => run.Print.Table(
                ["ID", "SERVER", "UNTIL", "BY", "REASON"],
                json.Read<List<Silence>>().Select(s =>
                    new Cell[] { s.Id, s.Server ?? "all", s.Until, s.By, s.Flushes ? $"Flushes only: {s.Reason}" : s.Reason })));
            return ExitCodes.Ok;
        });
    }

    private static Cell SeverityOf(Incident incident) =>
        new(Show.Word(incident.Severity), incident.Severity == IncidentSeverity.Critical ? Color.Red : Color.Yellow);

    private static void Print(Printer print, IncidentReport report)
    {
        var incident = report.Incident;
        print.Fields(
        [
            ("Incident", $"{incident.Id}: {incident.Title}"), ("State", IncidentText.State(incident)), ("Severity", SeverityOf(incident)),
            ("Began", incident.Since), ("Ended", incident.ResolvedAt), ("Detail", incident.Detail),
            .. incident.Conditions.Where(_ => incident.Conditions.Count > 1).Select(condition =>
                ("Condition", new Cell($"{(Cell)condition.Since} {condition.Title}{(condition.EndedAt is null ? "" : " (ended)")}"))),
            .. report.Rises.Select(rise => ("Rose", new Cell($"{rise.Summary}, with its peak at {(Cell)rise.PeakAt}"))),
            .. report.Causes.Select(cause => ("Cause", new Cell(cause))),
            .. report.Actions.Select(action => ("Done", new Cell($"{(Cell)action.At} {action.Title}"))),
            ("Result", report.Result),
        ]);
    }
}
