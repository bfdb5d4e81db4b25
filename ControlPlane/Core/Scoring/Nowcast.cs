using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>
/// What each shard costs in the next minutes, with the segments that it owns now. Over so short a time nothing says more than what is measured; the forecast adds where load is
/// heading and how far it strays. That holds for an uncertain forecast too: it does not know when a burst comes, but it knows who has them.
/// </summary>
/// <param name="Leading">Cost for the node that leads it, in the order of the map's shards.</param>
/// <param name="Following">Cost for each node that follows it.</param>
/// <param name="IsForecast">False: what is measured is all that is known.</param>
internal sealed record Nowcast(IReadOnlyList<NearLoad> Leading, IReadOnlyList<NearLoad> Following, bool IsForecast)
{
    /// <summary>The time that it speaks of: one step of a forecast.</summary>
    public static readonly TimeSpan Span = ForecastInput.Bucket;

    /// <summary>Of what is measured and forecast. A segment that was not measured counts as forecast, one without either as idle.</summary>
    /// <param name="maxAgeMinutes">An older forecast is left out, as is one of another size.</param>
    public static Nowcast Of(ScoreInput input, double maxAgeMinutes)
    {
        ForecastResult? Usable(ForecastResult? forecast) => forecast is { Frame: var frame } && (input.Now - frame.MadeAt).TotalMinutes <= maxAgeMinutes
            && frame.Mean[0].Length == input.Map.SegmentCount ? forecast : null;
        var places = input.Map.Shards.Select((s, i) => (s.Id, i)).ToDictionary(p => p.Id, p => p.i);
        int[] owners = [.. input.Map.Owners.Select(o => places.GetValueOrDefault(o, -1))];
        var cpu = Usable(input.Cpu);
        return new Nowcast(Sums(input, owners, LoadRole.Lead, cpu), Sums(input, owners, LoadRole.Follow, cpu is null ? null : Usable(input.FollowerCpu)), cpu is not null);
    }

    private static NearLoad[] Sums(ScoreInput input, int[] owners, LoadRole role, ForecastResult? forecast)
    {
        var sums = new NearLoad[input.Map.Shards.Length];
        var (now, next) = forecast is null ? (0, 0) : (StepAt(forecast.Frame, input.Now), StepAt(forecast.Frame, input.Now + Span));
        for (var s = 0; s < owners.Length; s++)
        {
            if (owners[s] >= 0)
            {
                sums[owners[s]] += Of(s, input.Measured.Of(role, s), forecast, now, next);
            }
        }

        return sums;
    }

    private static NearLoad Of(int segment, float? measured, ForecastResult? forecast, int now, int next)
    {
        if (forecast is null || forecast.Frame.Mean[now][segment] is var mean && !float.IsFinite(mean))
        {
            return new NearLoad(measured ?? 0);
        }

        // The error of the first step, however old the forecast is: it is that of a look five minutes ahead from known load.
        var (sd, shared) = (forecast.Risk.Sd[0][segment], forecast.Risk.Loadings is [var factor, ..] ? factor[0][segment] : 0);
        return new NearLoad(measured ?? mean, forecast.Frame.Mean[next][segment] - mean, (measured ?? mean) - mean, Math.Max(0, (sd * sd) - (shared * shared)), shared);
    }

    private static int StepAt(ForecastFrame frame, DateTimeOffset at) => Math.Max(0, frame.Starts.Count(start => start <= at) - 1);
}
