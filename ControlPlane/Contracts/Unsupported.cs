namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Why a feature does not apply to a cluster. The console and REST give the same reasons.</summary>
internal static class Unsupported
{
    /// <summary>The outcome code.</summary>
    public const string Code = "unsupported";

    public const string Integrity =
        "This cluster offers no digests of its data, so ShardConsole cannot compare or repair its replicas.";

    public const string Membership =
        "Add, remove or promote single nodes with the cluster's own tools; changes appear here. See Capacity for resizes.";

    public const string Doctor = "The doctor checks the setup of Valkey and Redis servers. This cluster's nodes need no such setup.";

    public const string Monitor = "MONITOR windows apply to Valkey and Redis servers only.";

    public const string Commands = "This cluster does not count reads and writes per slot.";

    public const string HotKeys =
        "No server has reported hot keys. Recent Redis versions do so within about a minute, through HOTKEYS. "
        + "On other servers, a key is named once its slot is hot.";
}
