using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Membership;

/// <summary>
/// Marks a data folder that holds acknowledged writes which its cluster has lost. No node starts on it, because a snapshot from the
/// leader would replace their only copy.
/// </summary>
internal static class DivergenceFence
{
    /// <summary>The file in the data folder. It holds the explanation.</summary>
    public const string FileName = "node.diverged";

    /// <summary>Marks the folder if it can be written, and returns the explanation for the operator.</summary>
    public static string Set(string folder, string nodeName)
    {
        var explanation = $"Only the data folder of {nodeName} has some acknowledged writes: while it was down, another node was "
            + "started from an old copy of its folder, and the cluster went on without them. To return to these writes and lose the "
            + "later ones, stop all nodes and run \"shardconsole node recover\" on this folder alone. To keep the later ones, move this "
            + "folder away and start the node with an empty one.";
        return FenceFile.TryWrite(folder, FileName, explanation) ? explanation : $"{explanation} Do not restart it on this folder.";
    }

    /// <exception cref="StartupException">The folder is marked.</exception>
    public static void ThrowIfSet(string folder)
    {
        var path = Path.Combine(folder, FileName);
        if (File.Exists(path))
        {
            throw new StartupException($"--data {folder} is marked by {FileName}. {File.ReadAllText(path).Trim()}");
        }
    }
}
