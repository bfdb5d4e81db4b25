namespace ShardConsole.ControlPlane.Platform.QueryLogs;

/// <summary>One key of a log entry.</summary>
internal readonly record struct KeyAccess(string Key, bool IsWrite);

/// <summary>A log entry, split into its parts but not yet validated.</summary>
/// <param name="Text">Its first line, for a message.</param>
internal readonly record struct LogEntry(long Line, string Text)
{
    /// <summary>Why it could not be split; otherwise null.</summary>
    public string? Problem { get; init; }

    public string Time { get; init; } = "";

    public string Operation { get; init; } = "";

    /// <summary>Empty for a command that has no key.</summary>
    public KeyAccess[] Keys { get; init; } = [];

    public string? Client { get; init; }
}

/// <summary>A log in one format.</summary>
internal interface ILogFormat
{
    /// <summary>The format and its columns, for a summary.</summary>
    string Description { get; }

    /// <summary>The entries that are yet to be read, as far as the look ahead goes. Consumes nothing.</summary>
    IEnumerable<LogEntry> Ahead();

    /// <summary>The next entry; null after the last.</summary>
    LogEntry? Read();
}
