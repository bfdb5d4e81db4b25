using System.Text.Json;
using System.Text.Json.Serialization;

namespace ShardConsole.NodeAgent.Coordination.Replicas;

/// <summary>Serializes the messages about replicas and members.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ReplicaMessage))]
internal sealed partial class ReplicaJson : JsonSerializerContext;
