namespace ShardConsole.ControlPlane.Load.Intake;

/// <summary>Processing of the nodes' load reports.</summary>
internal sealed class IntakeOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Intake";

    /// <summary>The answer to whatever needs key names while <see cref="NoKeyNames"/> is set.</summary>
    public const string KeyNamesOff = "Key names are not read, because ShardConsole runs with --no-key-names.";

    /// <summary>Maximum size of a report, 64 KiB..64 MiB.</summary>
    public int MaxBodyBytes { get; set; } = 8 << 20;

    /// <summary>Real seconds over which current load is averaged, 1..600.</summary>
    public double LiveSeconds { get; set; } = 20;

    /// <summary>Hot keys tracked per segment, 4..1024.</summary>
    public int HotKeys { get; set; } = 32;

    /// <summary>Samples of a segment after which its hot key counts are halved, 100..1000000.</summary>
    public int HotKeySamples { get; set; } = 5000;

    /// <summary>Node starts whose report numbers are tracked to drop duplicates, 16..100000.</summary>
    public int MaxBoots { get; set; } = 1024;

    /// <summary>Never read key names: no key groups, hot keys, MONITOR or weighing of keys.</summary>
    public bool NoKeyNames { get; set; }

    /// <summary>Leaves a node's own overhead out of its CPU use. Set by the demo, whose nodes are so small that starting would overload them.</summary>
    internal bool CountsRequestsOnly { get; set; }

    /// <summary>Turns off the detection of saturation. Set by the demos, whose nodes are not limited to their capacity.</summary>
    internal bool HasNominalCapacities { get; set; }

    /// <summary>All that is wrong with these options, one sentence each.</summary>
    public IEnumerable<string> Problems()
    {
        if (MaxBodyBytes is < 1 << 16 or > 1 << 26)
        {
            yield return $"Intake:MaxBodyBytes {MaxBodyBytes} is outside 65536..67108864.";
        }

        if (LiveSeconds is not (>= 1 and <= 600))
        {
            yield return $"Intake:LiveSeconds {LiveSeconds} is outside 1..600.";
        }

        if (HotKeys is < 4 or > 1024)
        {
            yield return $"Intake:HotKeys {HotKeys} is outside 4..1024.";
        }

        if (HotKeySamples is < 100 or > 1_000_000)
        {
            yield return $"Intake:HotKeySamples {HotKeySamples} is outside 100..1000000.";
        }

        if (MaxBoots is < 16 or > 100_000)
        {
            yield return $"Intake:MaxBoots {MaxBoots} is outside 16..100000.";
        }
    }
}
