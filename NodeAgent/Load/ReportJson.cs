using System.Text.Json;
using System.Text.Json.Serialization;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Load;

/// <summary>Serializes load reports and the control plane's responses.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(LoadReport))]
[JsonSerializable(typeof(LoadOutlook))]
[JsonSerializable(typeof(ReportClient.Problem))]
internal sealed partial class ReportJson : JsonSerializerContext;
