namespace ShardConsole.ControlPlane.Platform.Data;

/// <summary>A POST that came with an Idempotency-Key.</summary>
internal sealed class IdempotencyRow
{
    public long Id { get; set; }

    /// <summary>Hash of who asked, where, and under which key.</summary>
    public string Name { get; set; } = "";

    /// <summary>Hash of what was asked for, protected by the keys of the data folder: a body may hold a password, which could be guessed by its hash.</summary>
    public string Fingerprint { get; set; } = "";

    /// <summary>The answer, JSON of KeptAnswer; null until there is one.</summary>
    public string? Answer { get; set; }

    /// <summary>When it is forgotten, real time.</summary>
    public DateTimeOffset Until { get; set; }
}
