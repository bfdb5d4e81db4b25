namespace ShardConsole.ControlPlane.Fleets.LocalCluster;

/// <summary>The program of a node, as it was built or published with this one.</summary>
internal static class AgentProgram
{
    private const string File = "ShardConsole.NodeAgent.dll";

    /// <summary>Its path on this machine.</summary>
    public static string Path
    {
        get
        {
            // Build layout: artifacts/bin/ControlPlane/<configuration>; published: the node program stands in a folder beside.
            var here = new DirectoryInfo(AppContext.BaseDirectory);
            var published = System.IO.Path.Combine(here.FullName, "NodeAgent", File);
            return System.IO.File.Exists(published) ? published : System.IO.Path.Combine(here.Parent!.Parent!.FullName, "NodeAgent", here.Name, File);
        }
    }
}
