using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Mvc;
using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Hosting.Admin;

/// <summary>Serializes the requests and responses of the admin port.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(StartMigration))]
[JsonSerializable(typeof(StartMigrations))]
[JsonSerializable(typeof(ChangeMigration))]
[JsonSerializable(typeof(ReplaceReplica))]
[JsonSerializable(typeof(TransferLeader))]
[JsonSerializable(typeof(StartCheck))]
[JsonSerializable(typeof(SetHalt))]
[JsonSerializable(typeof(MigrationLimits))]
[JsonSerializable(typeof(ShardPartRequest))]
[JsonSerializable(typeof(KeySampleRequest))]
[JsonSerializable(typeof(IReadOnlyList<KeySample>))]
[JsonSerializable(typeof(NodeState))]
[JsonSerializable(typeof(ClusterState))]
[JsonSerializable(typeof(IEnumerable<MigrationStatus>))]
[JsonSerializable(typeof(GossipedMigrations))]
[JsonSerializable(typeof(IReadOnlyList<ReplicaChangeStatus>))]
[JsonSerializable(typeof(NodeIntegrity))]
[JsonSerializable(typeof(NotMetaLeader))]
[JsonSerializable(typeof(MetaAnswer))]
[JsonSerializable(typeof(StartedMigrations))]
[JsonSerializable(typeof(CheckAnswer))]
[JsonSerializable(typeof(ProblemDetails))]
[JsonSerializable(typeof(HttpValidationProblemDetails))]
internal sealed partial class AdminBodies : JsonSerializerContext;
