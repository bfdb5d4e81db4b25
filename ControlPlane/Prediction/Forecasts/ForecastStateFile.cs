using System.IO.Hashing;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Prediction.Forecasts;

/// <summary>
/// What the forecaster learnt, in one file of the data folder per metric, so that a restart fits nothing anew. Written beside the old one and moved over it; a file that is
/// damaged, of another form or learnt in another time zone is passed over, and the history is learnt again.
/// </summary>
internal sealed partial class ForecastStateFile(DataFolder folder, ILogger<ForecastStateFile> log)
{
    /// <summary>Persisted; "SCLS" and a format version. Before it a file began with the forecaster's own form, and told neither calendar nor model.</summary>
    private const long Magic = 0x0001_534C_4353;

    /// <summary>Writes it. The last 8 bytes are the XXH64 of what is before them.</summary>
    public void Save(LoadMetric metric, LearntState learnt)
    {
        using var draft = folder.Documents.Create(NameOf(metric));
        using (var hashed = new HashingStream(draft.Content))
        {
            using var writer = new BinaryWriter(hashed);
            writer.Write(Magic);
            writer.Write(learnt.Model ?? -1);
            learnt.Events.Write(writer);
            learnt.Fleet.Write(writer);
            writer.Write(learnt.Sources);
            writer.Flush();
            draft.Content.Write(BitConverter.GetBytes(hashed.Hash));
        }

        draft.Commit();
    }

    /// <summary>Reads it; null where there is none that can be used.</summary>
    public LearntState? Load(LoadMetric metric, StreamOptions options)
    {
        var path = folder.Documents.Describe(NameOf(metric));
        try
        {
            using var file = folder.Documents.OpenRead(NameOf(metric));
            if (file is null)
            {
                return null;
            }

            using var hashed = new HashingStream(file);
            using var reader = new BinaryReader(hashed);
            if (reader.ReadInt64() != Magic)
            {
                Unusable(log, path, "unsupported format");
                return null;
            }

            int? model = reader.ReadInt32() is var number && number >= 0 ? number : null;
            var events = LearntEvents.Read(reader);
            var fleet = FleetForecaster.Read(reader, options);
            var sources = fleet is null ? 0 : reader.ReadInt64();
            var expected = hashed.Hash;
            var told = new byte[sizeof(ulong)];
            file.ReadExactly(told);
            if (fleet is not null && fleet.SegmentCount == events.SegmentCount && BitConverter.ToUInt64(told) == expected)
            {
                return new LearntState(fleet, events, model, sources);
            }

            Unusable(log, path, "wrong checksum or unsupported format");
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            Unusable(log, path, e.Message);
        }

        return default;
    }

    private static string NameOf(LoadMetric metric) =>
        metric == LoadMetric.Cpu ? "forecast-state.bin" : $"forecast-state-{metric.ToString().ToLowerInvariant()}.bin";

    [LoggerMessage(Level = LogLevel.Warning, Message = "Ignoring {File} ({Reason}); the models are retrained from the history")]
    private static partial void Unusable(ILogger logger, string file, string reason);

    // Hashes what passes, either way.
    private sealed class HashingStream(Stream inner) : Stream
    {
        private readonly XxHash64 hash = new();

        public ulong Hash => hash.GetCurrentHashAsUInt64();

        public override bool CanRead => inner.CanRead;

        public override bool CanSeek => false;

        public override bool CanWrite => inner.CanWrite;

        public override long Length => inner.Length;

        public override long Position { get => inner.Position; set => throw new NotSupportedException(); }

        public override void Flush() => inner.Flush();

        public override int Read(byte[] buffer, int offset, int count)
        {
            var read = inner.Read(buffer, offset, count);
            hash.Append(buffer.AsSpan(offset, read));
            return read;
        }

        public override void Write(byte[] buffer, int offset, int count)
        {
            inner.Write(buffer, offset, count);
            hash.Append(buffer.AsSpan(offset, count));
        }

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();
    }
}
