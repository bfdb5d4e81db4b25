namespace ShardConsole.ControlPlane.Api.OpenApi;

/// <summary>Endpoint metadata: an optional query parameter that the handler reads from the request, so its signature omits it.</summary>
/// <param name="Values">The accepted values; null if they are not a fixed set.</param>
internal sealed record QueryParameter(string Name, Type Type, string Description, IReadOnlyList<string>? Values = null);
