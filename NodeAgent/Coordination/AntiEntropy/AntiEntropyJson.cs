using System.Text.Json;
using System.Text.Json.Serialization;

namespace ShardConsole.NodeAgent.Coordination.AntiEntropy;

/// <summary>Serializes the messages of consistency checks.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(AntiEntropyMessage))]
internal sealed partial class AntiEntropyJson : JsonSerializerContext;
