using ShardConsole.ControlPlane.Api.Configuration.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.ControlPlane.Platform.Tables.Yaml;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Api.Configuration;

/// <summary>Applies the file of --config when it changes. It polls, because Kubernetes replaces a mounted file through a link.</summary>
internal sealed partial class ConfigurationWatcher(
    ControlPlaneOptions options, ConfigApplier desk, ConfigurationStatus status, TimeProvider time, ILogger<ConfigurationWatcher> log)
    : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    private string? seen;
    private string? applied;
    private IReadOnlyList<ServerRule> appliedServers = [];

    /// <summary>Checks what does not depend on the stored state. A conflict with that state must not keep a control plane down.</summary>
    /// <exception cref="StartupException">The file is unreadable or malformed.</exception>
    public static void Check(string path) => _ = ServersOf(path);

    /// <summary>What a file states about servers.</summary>
    /// <exception cref="StartupException">The file is unreadable or malformed.</exception>
    public static IReadOnlyList<ServerRule> ServersOf(string path)
    {
        try
        {
            return ServersIn(YamlReader.TextOf(path));
        }
        catch (InputException e)
        {
            throw new StartupException($"--config {e.In(path)}");
        }
    }

    /// <summary>Applies a change once two reads agree, since half of a file can be valid too. A refused file is retried.</summary>
    public async Task PollAsync(CancellationToken cancellation)
    {
        try
        {
            var (previous, text) = (seen, seen = YamlReader.TextOf(options.Config));
            if (text != (previous ?? text))
            {
                return;
            }

            if (text != applied)
            {
                var variables = ConfigurationText.Variables(text, Environment.GetEnvironmentVariable);
                var request = new ConfigurationBody(text, variables, options.ConfigPrune, Reason: $"--config {options.Config}");
                var result = await desk.ApplyAsync(request, "system", cancellation);
                applied = text;
                appliedServers = ServersIn(text);
                LogApplied(log, options.Config, result.Changes.Count);
            }

            // At the start, the file is applied before the first poll, when a mistyped address cannot be refused.
            var unmatched = desk.Unmatched(appliedServers).Take(1);
            status.Alerts = [.. unmatched.Select(detail => new FleetAlert("An entry of the configuration file has no effect", detail))];
        }
        catch (InputException e)
        {
            var alert = new FleetAlert("The configuration file was not applied", $"{e.In(options.Config)} Nothing was changed.");
            if (!status.Alerts.Contains(alert))
            {
                LogRefused(log, alert.Title, alert.Detail);
            }

            status.Alerts = [alert];
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, time, stoppingToken);

    private static IReadOnlyList<ServerRule> ServersIn(string text)
    {
        var file = ConfigurationText.Read(text, ConfigurationText.Variables(text, Environment.GetEnvironmentVariable));
        var section = ConfigurationPlan.Servers([], FleetState.Unknown);
        return section.After(section.Edits(file, prune: false));
    }

    private async Task WorkAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            await PollAsync(stopping);
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Applied {Path}; changes: {Count}")]
    private static partial void LogApplied(ILogger logger, string path, int count);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Title}. {Detail}")]
    private static partial void LogRefused(ILogger logger, string title, string detail);
}
