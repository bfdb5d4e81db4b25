using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Rollout.Core;

/// <summary>One of a plan's servers: its clients before the plan, and its recent samples in real time.</summary>
/// <param name="Before">Null if it was not measured then, as on a server that has just joined.</param>
internal sealed record WatchedServer(string Name, ClientFigures? Before, IReadOnlyList<ClientSample> Samples);

/// <summary>
/// Tells whether a plan's moves have hurt clients. All of its servers are judged together, since slots take their usual errors along.
/// </summary>
internal static class ClientAftermath
{
    /// <summary>A rate has risen if it exceeds the usual one by this factor, plus this many a second.</summary>
    private const double RiseFactor = 2, LeastPerSecond = 1;

    /// <summary>A rate fades if it falls to this share from one window to the next, as clients learn of the move.</summary>
    private const double FadingShare = 0.7;

    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10), Window = TimeSpan.FromSeconds(30);

    /// <summary>A trouble that shows only after this long may have any cause.</summary>
    private static readonly TimeSpan Onset = TimeSpan.FromSeconds(60);

    /// <summary>The trouble that the samples show; otherwise null.</summary>
    /// <param name="movedAt">The real time at which the last move on these servers ended.</param>
    /// <param name="now">Real time.</param>
    /// <param name="foundAt">The same in model time.</param>
    public static ClientTrouble? Find(
        IReadOnlyList<WatchedServer> servers, DateTimeOffset movedAt, DateTimeOffset now, DateTimeOffset foundAt)
    {
        if (now - movedAt < Grace + (2 * Window) || servers.All(server => server.Before is null))
        {
            return null;
        }

        foreach (var kind in (ClientTroubleKind[])[ClientTroubleKind.Errors, ClientTroubleKind.Redirects])
        {
            var usual = servers.Sum(server => RateOf(server.Before, kind) ?? 0);
            var (latest, previous) = (Rate(servers, kind, now - Window, now), Rate(servers, kind, now - (2 * Window), now - Window));
            var threshold = ThresholdOf(usual, servers, now);
            var hasBegun = Rate(servers, kind, movedAt + Grace, movedAt + Onset) > threshold;
            if (hasBegun && latest > threshold && previous > threshold && latest > FadingShare * previous)
            {
                var worst = servers.MaxBy(server => Rate([server], kind, now - Window, now) - (RateOf(server.Before, kind) ?? 0))!;
                var code = kind == ClientTroubleKind.Errors ? MainCode(Between(worst, now - Window, now)) : null;
                return new(kind, worst.Name, latest.Value, usual, foundAt) { Code = code };
            }
        }

        return null;
    }

    /// <summary>Whether a trouble is measured to be over. It does not end while its server is silent.</summary>
    /// <param name="now">Real time.</param>
    public static bool HasEnded(ClientTrouble trouble, IReadOnlyList<WatchedServer> servers, DateTimeOffset now)
    {
        bool IsMeasured(WatchedServer server) => 2 * Between(server, now - Window, now).Sum(one => one.Seconds) >= Window.TotalSeconds;
        return servers.Where(server => server.Name == trouble.Node).All(IsMeasured)
            && Rate(servers, trouble.Kind, now - Window, now) <= (RiseFactor * trouble.UsualPerSecond) + (LeastPerSecond / 2);
    }

    // More traffic brings more of the usual errors.
    private static double ThresholdOf(double usual, IReadOnlyList<WatchedServer> servers, DateTimeOffset now)
    {
        var before = servers.Sum(server => server.Before?.CommandsPerSecond ?? 0);
        var commands = servers.Sum(server => ClientFigures.Of(Between(server, now - Window, now))?.CommandsPerSecond ?? 0);
        return (RiseFactor * usual * Math.Max(1, commands / Math.Max(1, before))) + LeastPerSecond;
    }

    // Null if no server was measured.
    private static double? Rate(IReadOnlyList<WatchedServer> servers, ClientTroubleKind kind, DateTimeOffset from, DateTimeOffset to)
    {
        var rates = servers.Select(server => RateOf(ClientFigures.Of(Between(server, from, to)), kind)).OfType<double>().ToList();
        return rates.Count == 0 ? null : rates.Sum();
    }

    private static double? RateOf(ClientFigures? figures, ClientTroubleKind kind) =>
        kind == ClientTroubleKind.Errors ? figures?.ErrorsPerSecond : figures?.RedirectsPerSecond;

    private static List<ClientSample> Between(WatchedServer server, DateTimeOffset from, DateTimeOffset to) =>
        [.. server.Samples.Where(sample => sample.To > from && sample.To <= to)];

    private static string? MainCode(List<ClientSample> samples) => samples.Select(sample => sample.MainError).OfType<ErrorCount>()
        .GroupBy(error => error.Code).MaxBy(code => code.Sum(error => error.Count))?.Key;
}
