using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Backup;

/// <summary>What the operator has chosen for a backup's enabled webhooks.</summary>
internal enum WebhookChoice
{
    Undecided,
    Keep,
    Disable,
}

/// <summary>No default is safe: a drill must not notify anyone, and a real recovery must not go without notifications.</summary>
internal static class RestoredWebhooks
{
    /// <summary>Returns the names of the webhooks that it has disabled. The caller saves the change.</summary>
    /// <exception cref="StartupException">The backup has enabled webhooks, and the operator has not chosen.</exception>
    public static async Task<List<string>> ApplyAsync(ControlPlaneDb db, WebhookChoice choice, CancellationToken cancellation)
    {
        var enabled = await db.Webhooks.Where(webhook => webhook.Enabled).OrderBy(webhook => webhook.Id).ToListAsync(cancellation);
        if (enabled.Count == 0 || choice == WebhookChoice.Keep)
        {
            return [];
        }

        var names = enabled.ConvertAll(webhook => webhook.Name);
        if (choice == WebhookChoice.Undecided)
        {
            throw new StartupException(
                $"The restored control plane would notify these webhooks: {string.Join(", ", names)}. Add \"--webhooks keep\" if it "
                + "replaces the original, or \"--webhooks disable\" for a drill or a copy. Nothing was restored.");
        }

        enabled.ForEach(webhook => webhook.Enabled = false);
        return names;
    }
}
