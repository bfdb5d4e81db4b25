using System.Text.Json;
using ShardConsole.ControlPlane.Platform.Runtime.Documents;
using ShardConsole.ControlPlane.Sharding.Members.Core;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Sharding.Members;

/// <summary>Keeps the drains that are known: <c>drains.json</c> in the data folder. Persisted, append-only names. Safe for concurrent use.</summary>
internal sealed class DrainStore
{
    public const string Name = "drains.json";

    private const int CurrentFormat = 1;
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    private readonly Lock gate = new();
    private readonly IDocumentStore documents;
    private volatile IReadOnlyList<Drain> known;

    /// <exception cref="StartupException">The file is there and cannot be read.</exception>
    public DrainStore(IDocumentStore documents)
    {
        this.documents = documents;
        known = Read(documents.ReadText(Name), documents.Describe(Name));
    }

    /// <summary>All drains that are known.</summary>
    public IReadOnlyList<Drain> Known => known;

    /// <summary>Changes them; writes the file where that made a difference.</summary>
    public void Change(Func<IReadOnlyList<Drain>, IReadOnlyList<Drain>> change)
    {
        lock (gate)
        {
            var next = change(known);
            if (next.SequenceEqual(known))
            {
                return;
            }

            documents.WriteText(Name, JsonSerializer.Serialize(new Content(CurrentFormat, next), Json));
            known = next;
        }
    }

    private static IReadOnlyList<Drain> Read(string? text, string path)
    {
        if (text is null)
        {
            return [];
        }

        try
        {
            return JsonSerializer.Deserialize<Content>(text, Json) is { Format: CurrentFormat, Drains: { } drains } ? drains
                : throw new StartupException($"{path} has an unsupported format. Delete it. Running drains continue, but nodes being decommissioned must then be removed manually.");
        }
        catch (JsonException e)
        {
            throw new StartupException($"{path} cannot be read ({e.Message}). Delete it. Running drains continue, but nodes being decommissioned must then be removed manually.");
        }
    }

    private sealed record Content(int Format, IReadOnlyList<Drain> Drains);
}
