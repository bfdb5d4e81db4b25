using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.SignalR;
using ShardConsole.ControlPlane.Api.Security;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Live;

/// <summary>
/// The public hub at <see cref="Path"/>, for scripts and own dashboards; needs a viewer (API key as "Authorization: Bearer …", or as access_token from a browser).
/// <para>A client invokes <c>Subscribe(["changed", "summary", …])</c> and then receives, at most four times a second and only when something has changed:</para>
/// <list type="bullet">
/// <item><c>changed</c>: a number that rises with every push. Fetch over REST what you show; a number that did not rise by one says that pushes were merged or missed, which loses nothing.</item>
/// <item><c>summary</c>: the body of GET /api/v1/cluster, when more than its time has changed.</item>
/// <item><c>migrations</c>: an array, the migrations that changed since the last push, each as in GET /api/v1/migrations/{id}.</item>
/// <item><c>plan</c>: one plan that is new or has changed, as in GET /api/v1/plans. One event per plan.</item>
/// </list>
/// <para>A connection is closed within a second or two of the end of its key or session.</para>
/// <para><c>Subscribe</c> answers the present number and sends the present summary to a subscriber of <c>summary</c>, so that nothing is missed between asking and listening.</para>
/// </summary>
[Authorize(Policy = Roles.Viewer)]
internal sealed class ClusterHub(ClusterFeed feed, HubCallers callers, HubSubscribers subscribers, IHubContext<ClusterHub> hub) : Hub
{
    /// <summary>Address of the hub.</summary>
    public const string Path = "/hubs/cluster";

    /// <summary>What may be subscribed to; also the names of the events.</summary>
    public static readonly IReadOnlyList<string> Topics = [ClusterFeed.Changed, ClusterFeed.Summary, ClusterFeed.Migrations, ClusterFeed.Plan];

    /// <inheritdoc/>
    public override Task OnConnectedAsync()
    {
        // The hub instance does not outlive this call.
        var (context, client) = (Context, hub.Clients.Client(Context.ConnectionId));
        callers.Add(context);
        subscribers.Add(context.ConnectionId, e => client.SendAsync(e.Topic, e.Payload, context.ConnectionAborted), context.Abort);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public override Task OnDisconnectedAsync(Exception? exception)
    {
        callers.Remove(Context);
        return subscribers.RemoveAsync(Context.ConnectionId);
    }

    /// <summary>Begins to listen to topics; again is no error. Answers the number of the newest push.</summary>
    /// <exception cref="HubException">A topic is unknown, or outside the areas that the caller's key is bound to.</exception>
    public long Subscribe(string[]? topics)
    {
        var wanted = Checked(topics).ToList();
        var areas = AccessCheck.AreasOf(Context.User);
        if (areas.Count > 0 && wanted.Select(ScopeOf).FirstOrDefault(s => s is not null && !areas.Contains(s)) is { } closed)
        {
            throw new HubException($"\"{Context.User?.Identity?.Name}\" is limited to {string.Join(", ", areas)}; the scope \"{closed}\" is required.");
        }

        subscribers.ChangeTopics(Context.ConnectionId, known => known.Union(wanted));
        if (wanted.Contains(ClusterFeed.Summary))
        {
            subscribers.PublishTo(Context.ConnectionId, [new HubEvent(ClusterFeed.Summary, feed.PresentSummary())]);
        }

        return feed.Sequence;
    }

    /// <summary>Ends listening to topics.</summary>
    /// <exception cref="HubException">A topic is unknown.</exception>
    public void Unsubscribe(string[]? topics) => subscribers.ChangeTopics(Context.ConnectionId, known => known.Except(Checked(topics)));

    // The area of REST that answers the same; null: the topic tells nothing but that something has changed.
    private static string? ScopeOf(string topic) => topic switch
    {
        ClusterFeed.Summary => "cluster",
        ClusterFeed.Migrations => "migrations",
        ClusterFeed.Plan => "plans",
        _ => null,
    };

    private static IEnumerable<string> Checked(string[]? topics)
    {
        if (topics is null || topics.Length == 0 || topics.Length > Topics.Count)
        {
            throw new HubException($"Specify 1 to {Topics.Count} of these topics: {string.Join(", ", Topics)}.");
        }

        return topics.FirstOrDefault(t => !Topics.Contains(t)) is { } unknown
            ? throw new HubException($"Unknown topic \"{unknown}\". The topics are {string.Join(", ", Topics)}.")
            : topics.Distinct();
    }
}
