namespace ShardConsole.ControlPlane.Platform.Runtime;

/// <summary>Lets a polling loop skip the turns whose inputs are unchanged. One caller at a time.</summary>
internal sealed class ChangeGate(TimeProvider realTime)
{
    /// <summary>Time is an input too, a turn can fail, and another program may write to the database.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    private object? seen;
    private long openedAt;

    /// <param name="inputs">Compared with those of the last turn that ran.</param>
    public bool Opens(object inputs)
    {
        if (inputs.Equals(seen) && realTime.GetElapsedTime(openedAt) < MaxWait)
        {
            return false;
        }

        (seen, openedAt) = (inputs, realTime.GetTimestamp());
        return true;
    }
}
