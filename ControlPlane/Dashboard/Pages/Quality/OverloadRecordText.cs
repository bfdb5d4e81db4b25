using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Episodes;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Quality;

/// <summary>Words the cluster's own record of predicted and real overloads.</summary>
internal static class OverloadRecordText
{
    /// <param name="since">The start of the record, in the reader's time zone.</param>
    public static string Of(OverloadTally tally, string since)
    {
        if (tally is { Predicted: 0, Overloads: 0 })
        {
            return $"Since {since}, no node was overloaded, and no predicted overload was due.";
        }

        var came = tally.Predicted == 0 ? "no predicted overload was due"
            : $"{tally.Came} of {Show.Of(tally.Predicted, "predicted overload")} came";
        var foreseen = tally.Overloads == 0 ? "no node was overloaded"
            : $"{tally.Foreseen} of {Show.Of(tally.Overloads, "real overload")} {(tally.Foreseen == 1 ? "was" : "were")} "
                + "foreseen an hour ahead";
        var prevented = tally.Prevented == 0 ? "" : $" That includes {Show.Of(tally.Prevented, "overload")} that moves prevented.";
        return $"Since {since}, {came}, and {foreseen}.{prevented}";
    }
}
