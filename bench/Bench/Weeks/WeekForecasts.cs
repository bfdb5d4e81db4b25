using System.Runtime.InteropServices;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Bench.Weeks;

/// <summary>
/// The forecasts of one week, made once by the product's forecaster from the true demand, and read by each run of that week. Loads are
/// kept in half precision, and idle segments are left out.
/// </summary>
internal sealed class WeekForecasts(WeekCase week, string path) : IDisposable
{
    private const int BucketSeconds = 300;

    private readonly BinaryReader reader = new(File.OpenRead(path));
    private readonly int[] active = ActiveIn(week);
    private ForecastResult? newest;

    private int SegmentCount => week.Layout.Owners.Length;

    /// <summary>Writes a forecast for every five minutes of the week.</summary>
    public static void Record(WeekCase week, string path)
    {
        float[] Bucket(int end) => Array.ConvertAll(week.DemandAt(end - (BucketSeconds / 2), []).Segments, load => (float)load);

        var (known, active) = (week.KnownDays * TenantTrace.Day / BucketSeconds, ActiveIn(week));
        float[][] history = [.. Enumerable.Range(1 - known, known).Select(bucket => Bucket(bucket * BucketSeconds))];
        var fleet = FleetForecaster.Fit(ForecastInput.FromColumns(LoadMetric.Cpu, week.Origin, history), new StreamOptions(), default);
        using (var writer = new BinaryWriter(File.Create(path + ".part")))
        {
            for (var second = 0; second < week.End; second += BucketSeconds)
            {
                Write(writer, ForecastEngine.Run(fleet, LoadMetric.Cpu, [], default), active);
                fleet.Advance([Bucket(second + BucketSeconds)], default);
            }
        }

        File.Move(path + ".part", path);
    }

    /// <summary>The next forecast of the leaders' and the followers' CPU.</summary>
    public ForecastResult[] Next()
    {
        var madeAt = DateTimeOffset.FromUnixTimeSeconds(reader.ReadInt64());
        var (days, skill) = (reader.ReadDouble(), new ForecastSkill(reader.ReadDouble(), reader.ReadDouble()));
        double[] upper = [.. Enumerable.Range(0, reader.ReadInt32()).Select(_ => reader.ReadDouble())];
        string[] models = [.. Enumerable.Range(0, SegmentCount).Select(_ => reader.ReadString())];
        var (errors, coverage, usual) = (ReadFloats(), ReadFloats(), ReadFloats());
        var frame = new ForecastFrame(
            madeAt, LoadMetric.Cpu, ForecastSteps.Starts(madeAt), ForecastSteps.Spans(), ReadLoads(), ReadLoads(), ReadLoads(), ReadLoads(),
            models, errors)
        {
            Q05 = ReadLoads(),
            Q25 = ReadLoads(),
            Q75 = ReadLoads(),
            Q95 = ReadLoads(),
        };
        var risk = new ForecastRisk(ReadLoads(), [ReadLoads()]) { Upper = upper };
        var cpu = new ForecastResult(frame, risk, skill, coverage, days) { Path = ReadLoads(), Usual = usual };
        cpu = newest = ProductVersion.After(newest, ProductVersion.WithMeanPath(cpu, ReadLoads()));
        float[][] Flat(double load) => [.. Enumerable.Repeat<float[]>([(float)load], SegmentCount)];
        var followerShare = week.Layout.HasFollowers ? week.Layout.FollowerShare : 0;
        return [cpu, ForecastEngine.Derive(cpu, Flat(1), LoadMetric.FollowerCpu, Flat(followerShare))];
    }

    public void Dispose() => reader.Dispose();

    private static int[] ActiveIn(WeekCase week) =>
        [.. Enumerable.Range(0, week.Layout.Owners.Length).Where(segment => Array.Exists(week.Steps, step => step[segment] > 0))];

    private static void Write(BinaryWriter writer, ForecastResult result, int[] active)
    {
        var (frame, risk) = (result.Frame, result.Risk);
        writer.Write(frame.MadeAt.ToUnixTimeSeconds());
        Array.ForEach([result.HistoryDays, result.Skill.HourAhead, result.Skill.DayAhead], writer.Write);
        writer.Write(risk.Upper.Count);
        risk.Upper.ToList().ForEach(writer.Write);
        frame.Models.ToList().ForEach(writer.Write);
        writer.Write(MemoryMarshal.AsBytes<float>([.. frame.Errors, .. result.Coverage, .. result.Usual]));
        IReadOnlyList<float[]>[] loads =
        [
            frame.Mean, frame.Q10, frame.Q50, frame.Q90, frame.Q05, frame.Q25, frame.Q75, frame.Q95, risk.Sd, risk.Loadings[0], result.Path,
            ProductVersion.MeanPathOf(result),
        ];
        foreach (var columns in loads)
        {
            writer.Write(columns.Count);
            foreach (var column in columns)
            {
                writer.Write(MemoryMarshal.AsBytes(Array.ConvertAll(active, segment => (Half)column[segment]).AsSpan()));
            }
        }
    }

    private float[] ReadFloats() => MemoryMarshal.Cast<byte, float>(reader.ReadBytes(SegmentCount * sizeof(float))).ToArray();

    private float[][] ReadLoads()
    {
        var columns = new float[reader.ReadInt32()][];
        var packed = new Half[columns.Length * active.Length];
        reader.BaseStream.ReadExactly(MemoryMarshal.AsBytes(packed.AsSpan()));
        for (var step = 0; step < columns.Length; step++)
        {
            var column = columns[step] = new float[SegmentCount];
            for (var k = 0; k < active.Length; k++)
            {
                column[active[k]] = (float)packed[(step * active.Length) + k];
            }
        }

        return columns;
    }
}
