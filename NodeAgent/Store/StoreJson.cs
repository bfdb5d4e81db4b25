using System.Text.Json;
using System.Text.Json.Serialization;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Store;

/// <summary>Serializes the records that a node stores about itself.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(Genesis))]
[JsonSerializable(typeof(HostedStore.Kept))]
internal sealed partial class StoreJson : JsonSerializerContext;
