using System.Globalization;
using System.Text.Json;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.Import;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>Uploads a query log to a control plane, and waits for its import.</summary>
internal static class LogUpload
{
    private const long MinBytesPerNote = 20_000_000;

    public static async Task<int> RunAsync(Invocation run, string file, ImportSettings settings, WaitOptions wait)
    {
        var id = await UploadAsync(run, file, settings);
        var ended = await new Waiter(run.Host, wait.Timeout(run.Parsed)).RunAsync(() => PollAsync(run, id), run.Cancellation);
        var import = ((JsonElement)ended.Json).Read<ImportRow>();
        foreach (var line in import.FirstRejected.Concat(import.Warnings.Select(warning => $"{file}: warning: {warning}")))
        {
            run.Print.Note(line);
        }

        run.Print.Result(ended.Json, () => Print(run.Print, file, import));
        return ended.ExitCode!.Value;
    }

    /// <summary>The first line of a successful import. Scripts read it, also after an import into a folder.</summary>
    public static string Headline(long id, long rows, long rejected, DateTimeOffset? from, DateTimeOffset? to) => string.Create(
        CultureInfo.InvariantCulture, $"{rows} rows imported as {from:u} to {to:u} of model time, {rejected} rejected. Import {id}.");

    private static async Task<string> UploadAsync(Invocation run, string file, ImportSettings settings)
    {
        await using var opened = await OpenAsync(file, run.Cancellation);
        using var content = new UploadContent(opened);
        var (step, noted) = (Math.Max(MinBytesPerNote, content.TotalBytes / 20), 0L);
        content.Sent += bytes =>
        {
            if (bytes - noted >= step)
            {
                noted = bytes;
                run.Print.Note($"{Show.Bytes(bytes)} of {Show.Bytes(content.TotalBytes)} uploaded");
            }
        };

        run.Print.Note($"Uploading {file} to {run.Api.Address}");
        var outcome = await run.Api.UploadAsync($"query-logs{Query(file, settings)}", content, run.Cancellation);
        return outcome.Read<Outcome>().Id ?? throw ResponseJson.Unexpected("the import has no id");
    }

    // The server ends an upload that stalls, so a pipe is read to its end first.
    private static async Task<FileStream> OpenAsync(string file, CancellationToken cancellation)
    {
        var source = UserFile.Open(file);
        if (source.CanSeek)
        {
            return source;
        }

        await using var pipe = source;
        FileStream? copy = null;
        try
        {
            copy = new FileStream(Path.GetTempFileName(), FileMode.Open, FileAccess.ReadWrite, FileShare.Delete, bufferSize: 0);

            // The open file stays usable, and nothing is left behind however the command ends.
            File.Delete(copy.Name);
            await pipe.CopyToAsync(copy, cancellation);
            copy.Position = 0;
            return copy;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            copy?.Dispose();
            throw new RemoteException(
                ExitCodes.Failed, $"{file} cannot be buffered in {Path.GetTempPath()} ({e.Message}). Set TMPDIR, or name a file.");
        }
    }

    private static QueryString Query(string file, ImportSettings settings) => QueryString.Create(new Dictionary<string, string?>
    {
        ["fileName"] = Path.GetFileName(file),
        ["shift"] = settings.Shift.ToString(),
        ["amplify"] = settings.Amplify.ToString(CultureInfo.InvariantCulture),
        ["writeShare"] = settings.WriteShare.ToString(CultureInfo.InvariantCulture),
        ["spread"] = settings.SpreadSeconds.ToString(CultureInfo.InvariantCulture),
        ["overMeasured"] = settings.OverMeasured ? "true" : "false",
        ["columns"] = settings.Columns,
        ["zone"] = settings.Zone,
        ["timeFormat"] = settings.TimeFormat.ToString(),
    }.Where(parameter => !string.IsNullOrEmpty(parameter.Value)));

    private static async Task<WaitState> PollAsync(Invocation run, string id)
    {
        var json = await run.GetAsync($"query-logs/{Uri.EscapeDataString(id)}");
        var import = json.Read<PolledImport>();
        int? exitCode = import.State switch
        {
            ImportStore.Waiting or ImportStore.Running => null,
            ImportStore.Done => ExitCodes.Ok,
            _ => ExitCodes.Failed,
        };
        return new WaitState([new WaitItem($"Import {id}", import.State, import.Progress)], json, exitCode, "");
    }

    private static void Print(Printer print, string file, ImportRow import)
    {
        if (import.State != ImportStore.Done)
        {
            print.Note($"{file}: {import.Error ?? $"The import was {import.State}."}");
            return;
        }

        print.Line(Headline(import.Id, import.Rows, import.Rejected, import.From, import.To));
        print.Line($"Read {import.Summary}");
    }

    /// <summary><see cref="ImportRow"/> computes its progress from a field that is not sent.</summary>
    private sealed record PolledImport(string State, double Progress);
}
