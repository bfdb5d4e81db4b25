using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Live;

/// <summary>How many things need the person of one circuit now: the tab's title says it on every page. Used on the circuit's own context only.</summary>
internal sealed class Attention
{
    /// <summary>Things that cannot wait, without those that were put off.</summary>
    public int Count { get; private set; }

    /// <summary>Raised when the number has changed.</summary>
    public event Action? Changed;

    /// <summary>Whether it cannot wait until somebody has time.</summary>
    public static bool IsUrgent(NeedsYou need) =>
        need.Kind is "outage" or "data-loss" or "alert" or "plan" or "late-plan" or "threshold" or "memory" or "node" or "integrity";

    /// <summary>Takes the number of this moment.</summary>
    public void Take(int count)
    {
        if (Count != count)
        {
            Count = count;
            Changed?.Invoke();
        }
    }
}
