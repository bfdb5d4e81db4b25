namespace ShardConsole.ControlPlane.Contracts;

/// <summary>What may be asked of a running migration.</summary>
internal enum MoveChange
{
    Cancel,
    Pause,
    Resume,
    Rollback,
    Finish,
}
