using System.CommandLine;
using System.Globalization;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Cli.Operator;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.ControlPlane.Load.AccessLog;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli;

/// <summary>import: uploads a request log to a control plane, or reads it into a data folder, whether its control plane runs or not.</summary>
internal static class ImportCommand
{
    private const int DefaultSegments = 1024;

    /// <summary>The command.</summary>
    public static Command Create(Func<CommandHost> host)
    {
        var file = FileFlags.Log();
        file.Arity = ArgumentArity.ZeroOrOne;
        var data = new Option<string>("--data") { Description = "Data folder to write instead of uploading; with --prometheus the default is data/redis", DefaultValueFactory = _ => "data" };
        var shift = new Option<ImportShift>("--shift") { Description = "None keeps the log's times; EndNow makes it end now; Auto shifts it by whole weeks if it is outside the retained history", DefaultValueFactory = _ => ImportShift.Auto };
        var amplify = new Option<int>("--amplify") { Description = "Count each request this many times", DefaultValueFactory = _ => 1 };
        var spread = new Option<double>("--spread") { Description = "Log seconds over which an amplified request is spread" };
        var writeShare = new Option<double>("--write-share") { Description = "Share of the reads to count as writes, 0..1" };
        var over = new Option<bool>("--over-measured") { Description = "Overwrite measured history" };
        var (columns, zone, timeFormat) = (FileFlags.LogColumns(), FileFlags.LogZone(), FileFlags.TimeFormat());
        var clock = new Option<double?>("--clock") { Description = "Model seconds per real second that rates are imported at. Default: the data folder's" };
        var segments = new Option<int>("--segments") { Description = "The cluster's segment count, if the data folder does not know it yet", DefaultValueFactory = _ => DefaultSegments };
        var verb = new Verb(
            "import",
            "Imports a query log or the history in Prometheus, so that forecasts have history to learn from. "
            + "With an address and an API key it sends the import to that control plane; otherwise it writes a data folder.",
            host);
        var wait = new WaitOptions("the import has ended");
        var command = wait.AddTo(verb.Command, alwaysWaits: true);
        Option[] remoteOptions = [.. command.Options];
        var flags = new DatabaseFlags(command);
        Option[] folderOptions = [data, clock, segments, .. command.Options.Except(remoteOptions)];
        command.With(file, data, shift, amplify, spread, writeShare, over, columns, zone, timeFormat, clock, segments);
        var prometheus = new PrometheusFlags(command, shift, amplify, spread, writeShare, over, columns, zone, timeFormat, clock, segments);

        // A control plane that watches a Valkey or Redis Cluster has its own default folder.
        string Watching(ParseResult parsed) => parsed.GetResult(data) is { Implicit: false } ? parsed.GetValue(data)! : Path.Combine("data", "redis");
        command.SetAction((parsed, cancellation) =>
        {
            var isRemote = IsRemote(parsed, remoteOptions, folderOptions, host());
            if (prometheus.IsGiven(parsed))
            {
                return isRemote
                    ? SendAsync(verb, parsed, run => prometheus.SendAsync(run, wait), cancellation)
                    : flags.RunAsync(parsed, database => prometheus.RunAsync(parsed, Watching(parsed), database, cancellation));
            }

            var log = parsed.GetValue(file)!;
            var settings = new ImportSettings(
                parsed.GetValue(shift), parsed.GetValue(amplify), parsed.GetValue(writeShare), parsed.GetValue(spread), parsed.GetValue(over), parsed.GetValue(columns)!,
                parsed.GetValue(zone)!, parsed.GetValue(timeFormat));
            if (settings.Problems().FirstOrDefault() is { } problem)
            {
                throw new StartupException(problem);
            }

            return isRemote
                ? SendAsync(verb, parsed, run => LogUpload.RunAsync(run, log, settings, wait), cancellation)
                : flags.RunAsync(parsed, database => RunAsync(
                    log, parsed.GetValue(data)!, database, settings, parsed.GetValue(clock), parsed.GetValue(segments), host().Error, cancellation));
        });
        return command;
    }

    private static async Task<int> SendAsync(
        Verb verb, ParseResult parsed, Func<Invocation, Task<int>> send, CancellationToken cancellation)
    {
        try
        {
            return await verb.InvokeAsync(parsed, send, cancellation);
        }
        catch (RemoteException e) when (e.Status == StatusCodes.Status400BadRequest)
        {
            // An empty log or an unreachable Prometheus has the same exit code as in an import into a folder.
            throw new RemoteException(ExitCodes.Failed, e.Message);
        }
    }

    /// <summary>Flags choose the destination, and without any the environment does.</summary>
    private static bool IsRemote(ParseResult parsed, Option[] remoteOptions, Option[] folderOptions, CommandHost host)
    {
        Option? FirstGiven(Option[] options) => options.FirstOrDefault(option => parsed.GetResult(option) is { Implicit: false });
        return (FirstGiven(remoteOptions), FirstGiven(folderOptions)) switch
        {
            (null, null) => HasAddressAndKey(host),
            (_, null) => true,
            (null, _) => false,
            var (remote, folder) => throw new StartupException(
                $"{remote.Name} applies to an upload, and {folder.Name} to an import into a data folder or database. Leave one out."),
        };
    }

    private static bool HasAddressAndKey(CommandHost host)
    {
        var hasAddress = !string.IsNullOrWhiteSpace(host.Environment("SHARDCONSOLE_URL"));
        var hasKey = !string.IsNullOrWhiteSpace(host.Environment("SHARDCONSOLE_KEY"));
        if (hasAddress != hasKey)
        {
            host.Error.WriteLine($"warning: {(hasKey ? "SHARDCONSOLE_URL" : "SHARDCONSOLE_KEY")} is not set, so nothing is uploaded.");
        }

        return hasAddress && hasKey;
    }

    private static async Task<int> RunAsync(
        string file, string data, PostgresDatabase? database, ImportSettings settings, double? factor, int segments, TextWriter error,
        CancellationToken cancellation)
    {
        if (!Slot.IsSegmentCount(segments))
        {
            throw new StartupException($"--segments {segments} is not a power of two from 64 to {Slot.Count}.");
        }

        if (factor is { } given && given is not (>= 1 and <= 1000))
        {
            throw new StartupException($"--clock {given} is outside 1..1000.");
        }

        // Held open, or the writer of a named pipe would see its reader leave.
        await using var opened = UserFile.Open(file);
        var isNew = !File.Exists(Path.Combine(data, DataFolder.DatabaseName));
        using var folder = DatabaseFlags.OpenMigrated(data, database);
        await error.WriteLineAsync(DatabaseFlags.ImportNote(folder, isNew));
        var now = TimeProvider.System.GetUtcNow();
        var anchor = ModelClockAnchor.Peek(folder.Documents) ?? ModelClockAnchor.Fresh(now, factor ?? 1);
        using var provider = new ServiceCollection().AddData(folder).BuildServiceProvider();
        var databases = provider.GetRequiredService<IDbContextFactory<ControlPlaneDb>>();
        var store = new ImportStore(databases);
        var row = await store.AddAsync(
            Path.GetFileName(file), ImportStore.Running, settings, new FileInfo(file).Length, "command line", anchor.ToModel(now), cancellation);
        var task = new ImportTask(
            file, settings, row.Id, folder.FixSegmentCount(segments), factor ?? anchor.Factor, anchor.ToModel(now),
            (OperationCost.DefaultRead, OperationCost.DefaultWrite, OperationCost.DefaultFollow));
        task = task with { IsCommandLine = true, Patterns = new AccessSketch(task.Segments, new PatternOptions()), Layout = await store.LayoutAsync(cancellation) };
        return await ImportAsync(task, new FrameTable(databases), store, new PatternStore(databases), cancellation);
    }

    private static async Task<int> ImportAsync(ImportTask task, FrameTable table, ImportStore store, PatternStore patterns, CancellationToken cancellation)
    {
        var last = new ImportProgress(0, 0, 0, 0, [], null, null, null);
        try
        {
            last = await ImportRunner.RunAsync(task, table, new HistoryOptions(), p => Progress(last = p), TimeProvider.System, cancellation);
        }
        catch (OperationCanceledException)
        {
            await store.UpdateAsync(task.Source, ImportStore.Cancelled, last, CancellationToken.None);
            throw new StartupException("The import was cancelled; nothing was imported.");
        }

        await store.UpdateAsync(task.Source, last.Failure is null ? ImportStore.Done : ImportStore.Failed, last, CancellationToken.None);
        foreach (var line in last.FirstRejected)
        {
            await Console.Error.WriteLineAsync(line);
        }

        UserFile.Warn(Console.Error, task.Path, last.Warnings);
        if (last.Failure is not null)
        {
            await Console.Error.WriteLineAsync($"{task.Path}: {last.Failure}");
            return 1;
        }

        await patterns.LeaveAsync(task.Patterns!, task.Now, cancellation);
        Console.WriteLine(LogUpload.Headline(task.Source, last.Rows, last.Rejected, last.From, last.To));
        Console.WriteLine($"Read {last.Summary}");
        return 0;
    }

    private static void Progress(ImportProgress progress) => Console.Error.WriteLine(progress.Written > 0
        ? string.Create(CultureInfo.InvariantCulture, $"{100 * progress.Written:0} % of the history written")
        : string.Create(CultureInfo.InvariantCulture, $"{100.0 * progress.BytesRead / Math.Max(1, progress.BytesTotal):0} % read, {progress.Rows} rows, {progress.Rejected} rejected"));
}
