using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>Limits of query log imports.</summary>
internal sealed class ImportOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Import";

    /// <summary>Maximum size of an uploaded file, in MiB.</summary>
    [Range(1, 1_048_576)]
    public int MaxFileMegabytes { get; set; } = 4096;

    /// <summary>Queued imports.</summary>
    [Range(1, 10_000)]
    public int MaxWaiting { get; set; } = 100;

    /// <summary>Imports in a list, newest first.</summary>
    [Range(1, 10_000)]
    public int MaxListed { get; set; } = 200;
}
