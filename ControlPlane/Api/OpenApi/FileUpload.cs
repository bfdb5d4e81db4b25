namespace ShardConsole.ControlPlane.Api.OpenApi;

/// <summary>Endpoint metadata: the body is a file. Unlike <c>Accepts</c>, it does not make routing refuse other media types.</summary>
internal sealed record FileUpload;
