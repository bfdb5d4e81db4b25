using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Bench;

/// <summary>A larger fleet out of a fitted one: what was learnt of its segments, several times over. So a tick of a large fleet is measured without minutes of fitting.</summary>
internal static class FleetCopies
{
    /// <summary>A fleet with <paramref name="times"/> copies of each segment.</summary>
    public static FleetForecaster Of(FleetForecaster fleet, int times, DateTimeOffset now, StreamOptions options)
    {
        // A fleet without segments is the header of one with them; it ends with their number.
        var header = Bytes(FleetForecaster.Fit(new ForecastInput(LoadMetric.Cpu, now, [], []), options, CancellationToken.None));
        var states = Bytes(fleet)[header.Length..];
        var path = Path.GetTempFileName();
        try
        {
            using (var file = File.Create(path))
            {
                // Of the fitted fleet: it knows since when.
                file.Write(Bytes(fleet).AsSpan(0, header.Length - sizeof(int)));
                file.Write(BitConverter.GetBytes(fleet.SegmentCount * times));
                for (var i = 0; i < times; i++)
                {
                    file.Write(states);
                }
            }

            using var reader = new BinaryReader(new BufferedStream(File.OpenRead(path), 1 << 20));
            return FleetForecaster.Read(reader, options)!;
        }
        finally
        {
            File.Delete(path);
        }
    }

    private static byte[] Bytes(FleetForecaster fleet)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        fleet.Write(writer);
        writer.Flush();
        return stream.ToArray();
    }
}
