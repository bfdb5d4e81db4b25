namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Valkey and Redis have servers, and are sized in primaries. Our own cluster has only nodes.</summary>
internal sealed record NodeNouns(string Primary, string Primaries, string Server)
{
    private static readonly NodeNouns Redis = new("primary", "primaries", "server");
    private static readonly NodeNouns Own = new("node", "nodes", "node");

    public static NodeNouns Of(bool hasPrimaries) => hasPrimaries ? Redis : Own;

    /// <summary>"3 primaries" or "3 nodes".</summary>
    public string Size(int count) => $"{count} {(count == 1 ? Primary : Primaries)}";
}
