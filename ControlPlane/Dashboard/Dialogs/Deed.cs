using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Dashboard.Dialogs;

/// <summary>
/// What the button of a dialog does: once, however often it is pressed. Over a line that stands still for some seconds people press again, and both presses arrive together;
/// two nodes would be started, or two keys made of which one is never shown. Used on one circuit.
/// </summary>
internal sealed class Deed
{
    /// <summary>It is under way or done: there is nothing to press.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>Why it was not done; null: it was, or nobody has tried yet.</summary>
    public string? Failure { get; private set; }

    /// <summary>Does it, unless that is under way or done. <paramref name="act"/> answers why not, or null. True where this press has done it.</summary>
    public async Task<bool> DoAsync(Func<Task<string?>> act)
    {
        if (IsBusy)
        {
            return false;
        }

        IsBusy = true;
        try
        {
            Failure = await act();
        }
#pragma warning disable CA1031 // A dialog says whatever went wrong and keeps what was typed, instead of ending the circuit.
        catch (Exception e)
        {
            Failure = StorageFault.Explain(e) ?? e.Message;
        }
#pragma warning restore CA1031

        IsBusy = Failure is null;
        return IsBusy;
    }
}
