namespace ShardConsole.ControlPlane.Platform.QueryLogs;

/// <summary>One access to one key in a request log.</summary>
/// <param name="At">When the request was made, log time.</param>
/// <param name="Key">Not empty. It may hold any bytes, see <see cref="Tables.RawText"/>.</param>
/// <param name="IsWrite">Whether the operation changes the key.</param>
/// <param name="Client">The client, if the log names it.</param>
internal readonly record struct LoggedRequest(DateTimeOffset At, string Key, bool IsWrite, string? Client = null);
