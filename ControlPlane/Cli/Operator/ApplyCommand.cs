using System.CommandLine;
using System.Text.Json;
using ShardConsole.ControlPlane.Api.Configuration.Core;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Tables.Yaml;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>"apply": makes the stored configuration match a YAML file, or exports it as one.</summary>
internal static class ApplyCommand
{
    public static Command Create(Func<CommandHost> host)
    {
        var verb = new Verb("apply", "Makes settings, policies, windows, constraints, events and webhooks match a YAML file.", host);
        var file = new Option<string>("--file", "-f") { Description = "The file, or - for the standard input" };
        var dryRun = new Option<bool>("--dry-run")
        {
            Description = $"Print the differences and change nothing. Exit code {ExitCodes.Differs} if there are any",
        };
        var prune = new Option<bool>("--prune") { Description = "Also remove items, and reset settings, that the file does not name" };
        var export = new Option<bool>("--export") { Description = "Print the current state as such a file, without secrets" };
        var reason = Verb.Reason(required: false);
        verb.Command.With(file, dryRun, prune, export, reason);
        return verb.Runs(run =>
        {
            var request = new ConfigurationBody(
                null, Prune: run.Parsed.GetValue(prune), DryRun: run.Parsed.GetValue(dryRun), Reason: run.Parsed.GetValue(reason));
            return (run.Parsed.GetValue(file), run.Parsed.GetValue(export)) switch
            {
                ({ } path, false) => ApplyAsync(run, path, request),
                (null, true) when request is { Prune: false, DryRun: false } => ExportAsync(run),
                _ => throw new StartupException("Use \"apply -f FILE\", or \"apply --export\" without --prune and --dry-run."),
            };
        });
    }

    private static async Task<int> ExportAsync(Invocation run)
    {
        var json = await run.GetAsync("configuration");
        run.Print.Result(json, () => run.Host.Output.Write(json.Read<ConfigurationExport>().File));
        return ExitCodes.Ok;
    }

    private static async Task<int> ApplyAsync(Invocation run, string path, ConfigurationBody request)
    {
        var text = UserFile.Read(path, () => YamlReader.TextOf(path == "-" ? Console.OpenStandardInput() : UserFile.Open(path)));
        JsonElement json;
        try
        {
            var variables = ConfigurationText.Variables(text, run.Host.Environment);
            json = await run.PostAsync("configuration/apply", request with { File = text, Variables = variables });
        }
        catch (RemoteException e) when (e.Code == "invalid")
        {
            throw new RemoteException(e.ExitCode, $"{path} was not applied. {e.Message}");
        }

        var result = json.Read<ConfigurationResult>();
        run.Print.Result(json, () => Print(run.Print, result));
        return result is { Applied: false, Changes.Count: > 0 } ? ExitCodes.Differs : ExitCodes.Ok;
    }

    private static void Print(Printer print, ConfigurationResult result)
    {
        foreach (var change in result.Changes)
        {
            var sign = change.Action switch { ConfigurationAction.Add => '+', ConfigurationAction.Remove => '-', _ => '~' };
            var name = change.Section == "settings" ? $"settings.{change.Name}" : $"{change.Section} \"{change.Name}\"";
            print.Line($"{sign} {name}{(change.Detail.Length > 0 ? $": {change.Detail}" : "")}");
        }

        var count = Show.Of(result.Changes.Count, "change");
        print.Line(result.Applied ? $"Applied {count}." : result.Changes.Count > 0 ? $"Dry run: {count} not applied." : "No changes.");
        foreach (var warning in result.Warnings)
        {
            print.Note($"Warning: {warning}");
        }
    }
}
