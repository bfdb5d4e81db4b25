using ShardConsole.NodeAgent.Platform.Options;

namespace ShardConsole.NodeAgent.Membership;

/// <summary>Has the data folder's age confirmed by another member, renews its mark, and stores what is seen of the others.</summary>
internal sealed partial class LifeDriver(
    GossipOptions options, GossipDriver gossip, LifeMark life, SeenMarks seen, TimeProvider time, ILogger<LifeDriver> log)
    : BackgroundService
{
    /// <summary>The members that are asked at once, drawn anew each time.</summary>
    private const int MaxAsked = 8;

    private static readonly TimeSpan AskPeriod = TimeSpan.FromMilliseconds(200), SavePeriod = TimeSpan.FromSeconds(1);

    private long? renewedAt;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        gossip.Changed += seen.Note;
        while (!stoppingToken.IsCancellationRequested)
        {
            var places = life.Age == FolderAge.Unconfirmed ? gossip.KnownAddresses.Shuffle().Take(MaxAsked).ToList() : [];
            if (places.Count > 0)
            {
                await ConfirmAsync(places);
            }

            MaybeRenew();
            seen.Save();
            await Task.Delay(places.Count > 0 ? AskPeriod : SavePeriod, time, stoppingToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        gossip.Changed -= seen.Note;
        seen.Save();
    }

    private async Task ConfirmAsync(List<GossipAddress> places)
    {
        if (TwinCheck.HighestSeen(options.Self, await TwinCheck.AskAsync(options, places)) is { } incarnation)
        {
            life.Confirm(incarnation);
            Confirmed(log, life.Age);
        }
    }

    private void MaybeRenew()
    {
        if (life.Age != FolderAge.Current || (renewedAt is { } at && time.GetElapsedTime(at) < LifeMark.Renewal))
        {
            return;
        }

        renewedAt = time.GetTimestamp();
        var announced = gossip.View.Members[options.Self.Member.Id].Incarnation;
        gossip.Renew(life.Renew(announced, (ulong)time.GetUtcNow().ToUnixTimeMilliseconds()));
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Another member has checked the age of this data folder: {Age}")]
    private static partial void Confirmed(ILogger logger, FolderAge age);
}
