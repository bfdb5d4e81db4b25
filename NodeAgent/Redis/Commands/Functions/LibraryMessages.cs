using System.Text.Json;
using System.Text.Json.Serialization;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Redis.Commands.Functions;

/// <summary>Asks the meta group's leader for the libraries. On the wire: only add fields.</summary>
/// <param name="KnownVersion">Of the sender's copy.</param>
/// <param name="Change">A <see cref="LibraryCommand"/> to apply first, or null.</param>
internal sealed record LibraryRequest(long Id, long KnownVersion, MetaCommand? Change);

/// <summary>On the wire: only add fields.</summary>
/// <param name="Libraries">Null if the requester's copy is current, or if the sender does not lead.</param>
internal sealed record LibraryResponse(long Id, MetaAnswer Answer, LibrarySet? Libraries);

/// <summary>Serializes the frames about libraries.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(LibraryRequest))]
[JsonSerializable(typeof(LibraryResponse))]
internal sealed partial class LibraryMessageJson : JsonSerializerContext;
