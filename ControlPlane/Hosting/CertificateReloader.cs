using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>Reloads the control plane's certificate files, and logs their problems.</summary>
internal sealed partial class CertificateReloader(TlsCertificates certificates, TimeProvider time, ILogger<CertificateReloader> log)
    : BackgroundService
{
    private readonly ProblemChanges changes = new();

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, time, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(TlsCertificates.ReloadPeriod, time);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            foreach (var sentence in certificates.Reload())
            {
                Reloaded(log, sentence);
            }

            foreach (var problem in changes.Update([.. certificates.Problems]).Raised)
            {
                Raised(log, problem.Title, problem.Detail);
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "{Sentence}")]
    private static partial void Reloaded(ILogger logger, string sentence);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Title}. {Detail}")]
    private static partial void Raised(ILogger logger, string title, string detail);
}
