using System.Globalization;
using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace ShardConsole.ControlPlane.Sharding.Timeline;

/// <summary>Compressed JSON with three significant digits. More digits would be noise, which does not compress.</summary>
internal static class FrameCodec
{
    private static readonly JsonSerializerOptions Json = OptionsFor("G3"), Exact = OptionsFor("G9");

    /// <param name="isFinal">No reading will be merged into it. Until then, rounding would swallow each one's small effect.</param>
    public static byte[] Pack<T>(T value, bool isFinal = true)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(value, isFinal ? Json : Exact);
        var packed = new byte[BrotliEncoder.GetMaxCompressedLength(json.Length)];
        return BrotliEncoder.TryCompress(json, packed, out var length, quality: 5, window: 18)
            ? packed[..length] : throw new InvalidOperationException("Brotli exceeded its own maximum length.");
    }

    /// <summary>Null if the bytes are empty or damaged.</summary>
    public static T? Unpack<T>(byte[] packed)
        where T : class
    {
        try
        {
            using var json = new BrotliStream(new MemoryStream(packed), CompressionMode.Decompress);
            return packed.Length == 0 ? null : JsonSerializer.Deserialize<T>(json, Json);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or InvalidDataException)
        {
            return null;
        }
    }

    private static JsonSerializerOptions OptionsFor(string format) => new()
    {
        IgnoreReadOnlyProperties = true,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Converters = { new RoundingConverter(format) },
    };

    private sealed class RoundingConverter(string format) : JsonConverter<double>
    {
        public override double Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.TokenType == JsonTokenType.Null ? double.NaN : reader.GetDouble();

        public override void Write(Utf8JsonWriter writer, double value, JsonSerializerOptions options) =>
            writer.WriteRawValue(double.IsFinite(value) ? value.ToString(format, CultureInfo.InvariantCulture) : "null", true);
    }
}
