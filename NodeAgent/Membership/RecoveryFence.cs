using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Membership;

/// <summary>
/// Marks a data folder whose cluster was superseded by a recovery. A node does not start on such a folder: with other old nodes it
/// could form a quorum and serve outdated data.
/// </summary>
internal static class RecoveryFence
{
    /// <summary>The file in the data folder. It holds the id of the recovered cluster.</summary>
    public const string FileName = "node.superseded";

    /// <summary>Marks the folder. Returns false if it cannot be written; its node is then fenced again at its next contact.</summary>
    public static bool TrySet(string folder, string successor) => FenceFile.TryWrite(folder, FileName, successor);

    /// <summary>Whether the folder is marked.</summary>
    public static bool IsSet(string folder) => File.Exists(Path.Combine(folder, FileName));

    /// <exception cref="StartupException">The folder is marked.</exception>
    public static void ThrowIfSet(string folder)
    {
        if (IsSet(folder))
        {
            throw new StartupException(Refusal(folder));
        }
    }

    /// <summary>Why the node does not run, and what to do.</summary>
    public static string Refusal(string folder) =>
        $"--data {folder} belongs to a cluster that was superseded by a recovery (see {FileName} in that folder). "
        + "Move the folder away and start this node with an empty one: it then joins the recovered cluster.";
}
