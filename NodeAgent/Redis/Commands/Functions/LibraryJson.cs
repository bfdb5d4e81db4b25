using System.Text.Json.Serialization;

namespace ShardConsole.NodeAgent.Redis.Commands.Functions;

/// <summary>Serializes the file of function libraries.</summary>
[JsonSourceGenerationOptions(
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(List<Library?>))]
internal sealed partial class LibraryJson : JsonSerializerContext;
