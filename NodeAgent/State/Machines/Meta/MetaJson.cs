using System.Text.Json;
using System.Text.Json.Serialization;

namespace ShardConsole.NodeAgent.State.Machines.Meta;

/// <summary>Serializes the meta group's entries and snapshots.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(MetaCommand))]
[JsonSerializable(typeof(MetaState.Snapshot))]
internal sealed partial class MetaJson : JsonSerializerContext;
