namespace ShardConsole.Bench;

/// <summary>Packs the checkout and installs the tool package, as a user would.</summary>
internal static class InstalledTool
{
    /// <summary>Returns the path of the command <c>shardconsole</c>. The working directory must be the checkout.</summary>
    public static string Install(string folder)
    {
        var (feed, tool) = (Path.Combine(folder, "feed"), Path.Combine(folder, "tool"));
        Peer.Run("dotnet", ["pack", "ControlPlane", "-c", "Release", "-o", feed, "--disable-build-servers"]);

        // The only source, so that no published package of the same name is measured.
        Peer.Run("dotnet", ["tool", "install", "ShardConsole", "--tool-path", tool, "--source", feed]);
        return Path.Combine(tool, "shardconsole");
    }
}
