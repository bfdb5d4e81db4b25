using System.CommandLine;
using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Cli.Operator;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Prometheus;
using ShardConsole.ControlPlane.Load.Prometheus.Core;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli;

/// <summary>import --prometheus: shows which series become which shard, and has a control plane or a data folder store them.</summary>
internal sealed class PrometheusFlags
{
    private const int MaxFileChars = 1 << 20;
    private static readonly TimeSpan RemoteTimeout = TimeSpan.FromMinutes(30);

    private readonly Option<string> url = new(
        "--prometheus")
    { Description = "Read redis_exporter's history from this URL instead of a file" };
    private readonly Option<string> selector = new(
        "--selector")
    { Description = "Labels of the cluster's series, such as '{job=\"valkey\"}'" };
    private readonly Option<int?> days = new(
        "--days")
    { Description = $"Days to read from Prometheus. Default: {PrometheusSource.DefaultDays}" };
    private readonly Option<string> user = new("--prometheus-user") { Description = "User for basic authentication" };
    private readonly Option<string> password = new("--prometheus-password-file") { Description = "File with that user's password" };
    private readonly Option<string> token = new("--prometheus-token-file") { Description = "File with a bearer token" };
    private readonly Option<string> ca = new("--prometheus-ca") { Description = "PEM file with the CA of Prometheus" };
    private readonly Option<string[]> headers = new(
        "--prometheus-header")
    { Description = "'Name: value', or @FILE with one a line; repeatable" };
    private readonly Option<bool> dryRun = new("--dry-run") { Description = "Show which series become which shard, and keep nothing" };
    private readonly Option<bool> yes = new("--yes") { Description = "Keep the history without asking; a pipe is never asked" };

    public PrometheusFlags(Command command, params Option[] logOptions)
    {
        Option[] own = [url, selector, days, user, password, token, ca, headers, dryRun, yes];
        Array.ForEach(own, command.Options.Add);
        command.Validators.Add(result =>
        {
            var (hasUrl, hasFile) = (result.GetResult(url) is not null, result.GetResult(command.Arguments[0]) is { Tokens.Count: > 0 });
            if (hasUrl == hasFile)
            {
                result.AddError("Give either a query log or --prometheus URL.");
            }
            else if ((hasUrl ? logOptions : own).FirstOrDefault(option => result.GetResult(option) is { Implicit: false }) is { } stray)
            {
                result.AddError($"{stray.Name} applies only to {(hasUrl ? "a query log" : "--prometheus")}.");
            }
        });
    }

    public bool IsGiven(ParseResult parsed) => parsed.GetValue(url) is not null;

    public async Task<int> RunAsync(ParseResult parsed, string data, PostgresDatabase? database, CancellationToken cancellation)
    {
        var source = SourceOf(parsed);
        if (database is null && !Directory.Exists(data))
        {
            throw new StartupException(
                $"The data folder {data} does not exist. Give the --data of the control plane that watches the cluster.");
        }

        using var folder = DatabaseFlags.OpenMigrated(data, database);
        await using var provider = new ServiceCollection().AddData(folder).BuildServiceProvider();
        var databases = provider.GetRequiredService<IDbContextFactory<ControlPlaneDb>>();
        var import = new PrometheusImport(new EstimateStore(databases, new FrameTable(databases)), new FrameTable(databases));
        var (now, printer) = (TimeProvider.System.GetUtcNow(), new Printer(CommandHost.OfProcess(), asJson: false));
        try
        {
            var prepared = await import.PrepareAsync(source, now, ModelClockAnchor.Peek(folder.Documents)?.Factor ?? 1, cancellation);
            Print(printer, prepared.Preview);
            if (parsed.GetValue(dryRun) || (NeedsConfirmation(parsed) && !Confirms()))
            {
                printer.Line(Verdict(prepared.Preview));
                return 0;
            }

            printer.Note(DatabaseFlags.ImportNote(folder, isNew: false));
            var kept = await import.KeepAsync(prepared, "command line", now, cancellation);
            printer.Line(Verdict(kept));
            return 0;
        }
        catch (PrometheusException e)
        {
            printer.Note($"{e.Message} Nothing was imported.");
            return 1;
        }
    }

    /// <summary>Has the control plane read Prometheus. After a confirmation it reads a second time, since it keeps no preview.</summary>
    public async Task<int> SendAsync(Invocation run, WaitOptions wait)
    {
        var (source, timeout) = (SourceOf(run.Parsed), wait.Timeout(run.Parsed) ?? RemoteTimeout);
        Task<JsonElement> ImportAsync(bool isDryRun) => run.Api.SendAsync(
            HttpMethod.Post, $"query-logs/prometheus?dryRun={(isDryRun ? "true" : "false")}", source, run.Cancellation, timeout);

        run.Print.Note($"The control plane at {run.Api.Address} reads {source}");
        var asks = !run.Parsed.GetValue(dryRun) && !run.Print.IsJson && NeedsConfirmation(run.Parsed);
        var result = await ImportAsync(isDryRun: asks || run.Parsed.GetValue(dryRun));
        if (!run.Print.IsJson)
        {
            Print(run.Print, result.Read<PrometheusPreview>());
        }

        if (asks && Confirms())
        {
            result = await ImportAsync(isDryRun: false);
        }

        run.Print.Result(result, () => run.Print.Line(Verdict(result.Read<PrometheusPreview>())));
        return 0;
    }

    private PrometheusSource SourceOf(ParseResult parsed) => new(
        parsed.GetValue(url), parsed.GetValue(selector), parsed.GetValue(days), parsed.GetValue(user), Read(parsed.GetValue(password)),
        Read(parsed.GetValue(token)), Read(parsed.GetValue(ca)),
        [.. (parsed.GetValue(headers) ?? [])
            .SelectMany(h => h.StartsWith('@') ? Read(h[1..])!.Split('\n', StringSplitOptions.TrimEntries) : [h])]);

    private bool NeedsConfirmation(ParseResult parsed) =>
        !(parsed.GetValue(yes) || Console.IsInputRedirected || Console.IsOutputRedirected);

    private static string Verdict(PrometheusPreview import) =>
        import.Id is null ? $"Nothing was kept. The import would hold {import.Summary}" : $"Imported {import.Summary} Import {import.Id}.";

    private static void Print(Printer printer, PrometheusPreview preview)
    {
        printer.Table(
            ["PRIMARY", "MEAN CPU", "PEAK CPU", "SERIES"],
            preview.Shards.Select(shard => new Cell[]
            {
                shard.Primary, Show.Percent(shard.MeanMillicores / preview.CapacityMillicores),
                Show.Percent(shard.PeakMillicores / preview.CapacityMillicores), string.Join(", ", shard.Series),
            }).Concat(preview.Former.Count == 0 ? [] : [["former primaries", "", "", string.Join(", ", preview.Former)]]));
        preview.Warnings.ToList().ForEach(warning => printer.Note($"warning: {warning}"));
    }

    private static bool Confirms()
    {
        Console.Write("Keep this history? [y/N] ");
        return Console.ReadLine()?.Trim().ToUpperInvariant() is "Y" or "YES";
    }

    private static string? Read(string? path)
    {
        if (path is null)
        {
            return null;
        }

        using var reader = new StreamReader(UserFile.Open(path));
        var text = new char[MaxFileChars];
        return reader.ReadBlock(text) is < MaxFileChars and var length ? new string(text, 0, length).TrimEnd('\r', '\n')
            : throw new StartupException($"{path} is larger than 1 MiB, so it is not a credential. Check the path.");
    }
}
