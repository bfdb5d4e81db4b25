using ShardConsole.ControlPlane.Core.Planning.Simulation;

namespace ShardConsole.Unit.ControlPlane.Core.Planning.Simulation;

/// <summary>Gives the benchmarks' five-minute series a value for each minute.</summary>
internal static class FinerLoads
{
    /// <summary>Interpolates linearly between the middles of the steps. A value next to a gap stays as it is.</summary>
    public static PaperLoads Finer(this PaperLoads loads, int parts) => loads with
    {
        Step = loads.Step / parts,
        Lead = Interpolate(loads.Lead, parts),
        Follow = loads.Follow is null ? null : Interpolate(loads.Follow, parts),
    };

    private static float[][] Interpolate(IReadOnlyList<float[]> steps, int parts)
    {
        var fine = new float[steps.Count * parts][];
        for (var i = 0; i < fine.Length; i++)
        {
            var at = ((i + 0.5) / parts) - 0.5;
            var (low, part) = ((int)Math.Floor(at), at - Math.Floor(at));
            var (before, after, own) = (steps[Math.Max(0, low)], steps[Math.Min(steps.Count - 1, low + 1)], steps[i / parts]);
            fine[i] = new float[own.Length];
            for (var segment = 0; segment < own.Length; segment++)
            {
                var between = ((1 - part) * before[segment]) + (part * after[segment]);
                fine[i][segment] = double.IsNaN(between) ? own[segment] : (float)between;
            }
        }

        return fine;
    }
}
