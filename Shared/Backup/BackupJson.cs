using System.Text.Json;
using System.Text.Json.Serialization;

namespace ShardConsole.Shared.Backup;

/// <summary>Serializes the frames of a backup that hold JSON.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(BackupHeader))]
[JsonSerializable(typeof(StateFile))]
[JsonSerializable(typeof(ShardPart))]
internal sealed partial class BackupJson : JsonSerializerContext;
