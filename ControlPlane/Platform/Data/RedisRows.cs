namespace ShardConsole.ControlPlane.Platform.Data;

/// <summary>What is known about a Valkey or Redis Cluster. At most one row.</summary>
internal sealed class RedisClusterRow
{
    public int Id { get; set; }

    /// <summary>Identity, members, halt and limits, as JSON.</summary>
    public string Body { get; set; } = "";

    /// <summary>The segment of each slot.</summary>
    public byte[] Layout { get; set; } = [];
}

/// <summary>An entry of the journal of slot moves.</summary>
internal sealed class SlotMoveRow
{
    /// <summary>The migration's id.</summary>
    public long Id { get; set; }

    /// <summary>The move with its phases and its job, as JSON.</summary>
    public string Body { get; set; } = "";
}
