using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Load.Intake;

/// <summary>Processing of the nodes' load reports.</summary>
internal sealed class IntakeOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Intake";

    /// <summary>The answer to whatever needs key names while <see cref="NoKeyNames"/> is set.</summary>
    public const string KeyNamesOff = "Key names are not read, because ShardConsole runs with --no-key-names.";

    /// <summary>Maximum size of a report.</summary>
    [Range(1 << 16, 1 << 26)]
    public int MaxBodyBytes { get; set; } = 8 << 20;

    /// <summary>Real seconds over which current load is averaged.</summary>
    [Range(1.0, 600)]
    public double LiveSeconds { get; set; } = 20;

    /// <summary>Hot keys tracked per segment.</summary>
    [Range(4, 1024)]
    public int HotKeys { get; set; } = 32;

    /// <summary>Samples of a segment after which its hot key counts are halved.</summary>
    [Range(100, 1_000_000)]
    public int HotKeySamples { get; set; } = 5000;

    /// <summary>Node starts whose report numbers are tracked to drop duplicates.</summary>
    [Range(16, 100_000)]
    public int MaxBoots { get; set; } = 1024;

    /// <summary>Never read key names: no key groups, hot keys, MONITOR or weighing of keys.</summary>
    public bool NoKeyNames { get; set; }

    /// <summary>Leaves a node's own overhead out of its CPU use. Set by the demo, whose nodes are so small that starting would overload them.</summary>
    internal bool CountsRequestsOnly { get; set; }

    /// <summary>Turns off the detection of saturation. Set by the demos, whose nodes are not limited to their capacity.</summary>
    internal bool HasNominalCapacities { get; set; }
}
