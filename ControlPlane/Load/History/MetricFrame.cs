using System.Runtime.CompilerServices;
using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Load.History;

/// <summary>
/// One frame of one metric while it is added to: per segment the sum of rate × seconds, and the seconds that
/// reports covered. Sums and seconds of two frames add up, so a coarse frame is exactly its fine ones. Not safe for concurrent use.
/// </summary>
internal sealed class MetricFrame(int segments)
{
    private readonly float[] sum = new float[segments];
    private readonly float[] seconds = new float[segments];
    private float[][]? planes;

    /// <summary>Adds a rate that was felt for some seconds of a frame; they count as covered only where <paramref name="covers"/>.</summary>
    public void Add(int segment, double rate, double lasted, bool covers)
    {
        sum[segment] += (float)(rate * lasted);
        if (covers)
        {
            seconds[segment] += (float)lasted;
        }
    }

    /// <summary>
    /// Whether reports have told all of a segment's time in the frame and more: a clock was put back, and the time comes again. What was told first stays; both together would be load that
    /// nobody had. One report more than there is time is a change of leader.
    /// </summary>
    /// <param name="reportSeconds">Length of a report.</param>
    public bool IsPast(int segment, LoadMetric metric, double frameSeconds, double reportSeconds) =>
        !IsReading(metric) && seconds[segment] >= frameSeconds + (reportSeconds / 2);

    /// <summary>Adds another frame of the same length.</summary>
    public void Add(MetricFrame other)
    {
        for (var i = 0; i < sum.Length; i++)
        {
            sum[i] += other.sum[i];
            seconds[i] += other.seconds[i];
        }
    }

    /// <summary>Multiplies all rates.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Scale(float factor)
    {
        for (var i = 0; i < sum.Length; i++)
        {
            sum[i] *= factor;
        }
    }

    /// <summary>The sum of the covered segments' mean rates.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public double TotalRate()
    {
        double total = 0;
        for (var i = 0; i < sum.Length; i++)
        {
            total += seconds[i] > 0 ? sum[i] / seconds[i] : 0;
        }

        return total;
    }

    /// <summary>Adds this frame's rate × seconds and seconds to those of a column. Uncovered segments add nothing: a gap is no zero.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddTo(double[] rateSeconds, double[] covered, LoadMetric metric, double frameSeconds)
    {
        var (sums, times, isReading) = (sum, seconds, IsReading(metric));
        for (var i = 0; i < sums.Length; i++)
        {
            double told = times[i];
            if (told > frameSeconds)
            {
                // What is counted is never more than the frame: during a change of leader two nodes report one segment,
                // and their loads add up (a load), or are two readings of one thing (a level, the cost of *one* follower).
                rateSeconds[i] += isReading ? sums[i] / told * frameSeconds : sums[i];
                covered[i] += frameSeconds;
            }
            else if (told > 0)
            {
                rateSeconds[i] += sums[i];
                covered[i] += told;
            }
        }
    }

    /// <summary>Mean rate of a segment; NaN where nothing was covered.</summary>
    public float Mean(int segment, LoadMetric metric, double frameSeconds)
    {
        var counted = Counted(segment, metric, frameSeconds);
        return counted > 0 ? (float)(sum[segment] / counted) : float.NaN;
    }

    /// <summary>The frame as it is kept: mean rate while covered, and seconds. Levels keep all bits; they are restored from it.</summary>
    public byte[] Encode(LoadMetric metric = LoadMetric.Cpu)
    {
        var mean = new float[sum.Length];
        for (var i = 0; i < mean.Length; i++)
        {
            mean[i] = seconds[i] > 0 ? sum[i] / seconds[i] : sum[i];
        }

        var codes = metric is LoadMetric.Keys or LoadMetric.DataBytes ? Quantised.Encode(mean) : Quantised.EncodeRates(mean);
        return PlaneCodec.Compress(codes, Quantised.Encode(seconds));
    }

    /// <summary>Reads a kept frame; null when it is damaged or has another number of segments.</summary>
    public static MetricFrame? Decode(byte[] data, int segments) =>
        new MetricFrame(segments) is var frame && frame.TryLoad(data) ? frame : null;

    /// <summary>Replaces the content by a kept frame's. False when that is damaged or has another number of segments.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public bool TryLoad(byte[] data)
    {
        // Older frames have the largest rate between the two.
        planes = PlaneCodec.Decode(data, planes);
        if (planes is not [var mean, .., var covered] || mean.Length != sum.Length)
        {
            return false;
        }

        covered.CopyTo(seconds, 0);
        var sums = sum;
        for (var i = 0; i < sums.Length; i++)
        {
            sums[i] = covered[i] > 0 ? mean[i] * covered[i] : mean[i];
        }

        return true;
    }

    private double Counted(int segment, LoadMetric metric, double frameSeconds) =>
        IsReading(metric) ? seconds[segment] : Math.Min(seconds[segment], frameSeconds);

    // Several nodes may tell the same of a segment, all the time.
    private static bool IsReading(LoadMetric metric) => metric is LoadMetric.FollowerCpu or LoadMetric.Keys or LoadMetric.DataBytes;
}
