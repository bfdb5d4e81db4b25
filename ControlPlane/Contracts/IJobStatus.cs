namespace ShardConsole.ControlPlane.Contracts;

internal interface IJobStatus
{
    /// <summary>The names of the recurring jobs whose latest run failed.</summary>
    IEnumerable<string> Failing { get; }
}
