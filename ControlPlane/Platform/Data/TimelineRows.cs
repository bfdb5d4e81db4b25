namespace ShardConsole.ControlPlane.Platform.Data;

/// <summary>One incident. Times are model time.</summary>
internal sealed class IncidentRow
{
    public long Id { get; set; }

    public DateTimeOffset Since { get; set; }

    public DateTimeOffset? ResolvedAt { get; set; }

    /// <summary>It was written while key names were being read.</summary>
    public bool MayNameKeys { get; set; }

    /// <summary>Incident, JSON.</summary>
    public string Body { get; set; } = "";
}

/// <summary>All servers in one step of model time. Both blobs are JSON, compressed with Brotli.</summary>
internal sealed class ServerHistoryRow
{
    /// <summary>The length of the step.</summary>
    public int Minutes { get; set; }

    public DateTimeOffset Start { get; set; }

    /// <summary>It was written while key names were being read.</summary>
    public bool MayNameKeys { get; set; }

    public byte[] Figures { get; set; } = [];

    /// <summary>Apart from the figures, which charts read by the hundred. Empty if they were erased.</summary>
    public byte[] Causes { get; set; } = [];
}
