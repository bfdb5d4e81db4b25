using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.ControlPlane.Platform.Tables.Yaml;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Peers;

/// <summary>Another cluster's control plane.</summary>
/// <param name="Url">Ends with a slash, so that a path base is kept.</param>
/// <param name="Ca">A PEM file; null trusts the system's CAs.</param>
internal sealed record Peer(string Name, Uri Url, string KeyFile, string? Ca);

/// <summary>Reads the file of --peers. Paths in it are relative to its folder.</summary>
internal static class PeerFile
{
    public const int MaxPeers = 200;

    private static readonly YamlMap Entry = new(new Dictionary<string, YamlShape>
    {
        ["name"] = new YamlText(1, 64) { IsRequired = true },
        ["url"] = new YamlText(1, 2000) { IsRequired = true },
        ["keyFile"] = new YamlText(1, 2000) { IsRequired = true },
        ["ca"] = new YamlText(1, 2000),
    });

    private static readonly YamlMap Shape = new(new Dictionary<string, YamlShape>
    {
        ["peers"] = new YamlList(Entry, MaxPeers) { IsRequired = true },
    });

    /// <exception cref="StartupException">The file is unreadable or malformed.</exception>
    public static IReadOnlyList<Peer> Read(string path)
    {
        try
        {
            var (file, peers) = (YamlReader.Read(YamlReader.TextOf(path), Shape), new List<Peer>());
            string In(object name) => Path.GetFullPath($"{name}", Path.GetDirectoryName(Path.GetFullPath(path))!);
            foreach (var (index, entry) in file.Root["peers"]!.AsArray().Index())
            {
                var name = $"{entry!["name"]}";
                if (!Uri.TryCreate($"{entry["url"]}".TrimEnd('/') + "/", UriKind.Absolute, out var url)
                    || url is not { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" })
                {
                    throw file.Error($"peers[{index}].url", "write it as https://HOST or https://HOST/PATH, without a user or a query");
                }

                peers.Add(peers.TrueForAll(peer => peer.Name != name)
                    ? new Peer(name, url, In(entry["keyFile"]!), entry["ca"] is { } ca ? In(ca) : null)
                    : throw file.Error($"peers[{index}].name", $"\"{RawText.Excerpt(name)}\" is used twice; give each its own name"));
            }

            return peers;
        }
        catch (InputException e)
        {
            throw new StartupException($"--peers {e.In(path)}");
        }
    }
}
