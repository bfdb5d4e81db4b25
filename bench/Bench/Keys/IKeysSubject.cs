namespace ShardConsole.Bench;

/// <summary>Three servers on one core, of which the source gets all keys of the <see cref="KeysBench"/>.</summary>
internal interface IKeysSubject : IDisposable
{
    /// <summary>The source's client port.</summary>
    int Port { get; }

    Peer Source { get; }

    /// <summary>The server that <see cref="MoveAsync"/> moves keys to.</summary>
    Peer Target { get; }

    /// <summary>The target's client port.</summary>
    int TargetPort { get; }

    /// <summary>Waits until the cluster serves.</summary>
    Task StartAsync();

    /// <summary>Waits until the source has written all that it has acknowledged, and no checkpoint is running.</summary>
    Task SettleAsync();

    /// <summary>Kills and starts the source, and waits until it has loaded its data. The key exists, and may be set to its value.</summary>
    void Restart(string key, string value);

    /// <summary>Makes the source write all its keys anew, and returns the seconds that this took.</summary>
    /// <param name="keyOfEachSlot">Existing keys, which may be set to <paramref name="value"/>.</param>
    Task<double> CheckpointAsync(IReadOnlyList<string> keyOfEachSlot, string value);

    /// <summary>Moves half of the source's slots, and returns the seconds that this took.</summary>
    Task<double> MoveAsync();
}
