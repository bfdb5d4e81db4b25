using System.Text.Json;
using System.Text.Json.Serialization;
using ShardConsole.ControlPlane.Api.Answers;

namespace ShardConsole.ControlPlane.Cli.Remote;

/// <summary>Converts between the API's JSON and the records from which the server wrote it.</summary>
internal static class ResponseJson
{
    private static readonly JsonSerializerOptions Options = CreateOptions();

    /// <exception cref="RemoteException">The JSON has another shape.</exception>
    public static T Read<T>(this JsonElement json)
    {
        try
        {
            return json.Deserialize<T>(Options) ?? throw Unexpected("it is null");
        }
        catch (JsonException e)
        {
            throw Unexpected($"at {e.Path}");
        }
    }

    public static string Write(object body) => JsonSerializer.Serialize(body, Options);

    public static RemoteException Unexpected(string detail) => new(
        ExitCodes.Failed, $"The response has an unexpected format ({detail}). Use the same version of shardconsole as the control plane.");

    private static JsonSerializerOptions CreateOptions()
    {
        var options = new JsonSerializerOptions { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };
        ApiJson.Configure(options);

        // The server writes null for what a cluster cannot measure, even where the record's field is not nullable.
        options.Converters.Add(new NullAsDefault<bool>());
        options.Converters.Add(new NullAsDefault<int>());
        options.Converters.Add(new NullAsDefault<long>());
        options.Converters.Add(new NullAsDefault<ulong>());
        return options;
    }

    private sealed class NullAsDefault<T> : JsonConverter<T>
        where T : struct
    {
        private static readonly JsonConverter<T> Standard = (JsonConverter<T>)JsonSerializerOptions.Default.GetConverter(typeof(T));

        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.TokenType == JsonTokenType.Null ? default : Standard.Read(ref reader, typeToConvert, options);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => Standard.Write(writer, value, options);
    }
}
