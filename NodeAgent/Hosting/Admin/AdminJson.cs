using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace ShardConsole.NodeAgent.Hosting.Admin;

/// <summary>Bodies of the admin port: JSON with web defaults. What cannot be read is answered as a problem that names the field.</summary>
internal static class AdminJson
{
    /// <summary>Largest body, bytes.</summary>
    public const int MaxBodyBytes = 64 * 1024;

    /// <summary>The same of a request for many moves.</summary>
    public const int MaxBatchBytes = 1024 * 1024;

    public static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        TypeInfoResolver = AdminBodies.Default,
        MaxDepth = 16,
    };

    /// <summary>Reads a body.</summary>
    /// <returns>The value, or the answer that says what is wrong: 400, or 413 where the body is too large.</returns>
    public static async Task<(T? Value, IResult? Refusal)> ReadAsync<T>(HttpRequest request, int maxBytes = MaxBodyBytes)
        where T : class
    {
        var buffer = ArrayPool<byte>.Shared.Rent(maxBytes + 1);
        try
        {
            var length = await request.Body.ReadAtLeastAsync(buffer.AsMemory(0, maxBytes + 1), maxBytes + 1, throwOnEndOfStream: false, request.HttpContext.RequestAborted);
            if (length > maxBytes)
            {
                return (null, Results.Problem($"The body is larger than {maxBytes} bytes.", statusCode: StatusCodes.Status413PayloadTooLarge));
            }

            return TryRead<T>(buffer.AsMemory(0, length), out var value, out var field, out var problem) ? (value, null) : (null, Invalid(field, problem));
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>A response whose body is one of <see cref="AdminBodies"/>.</summary>
    public static IResult Json<T>(T value, int status = StatusCodes.Status200OK) => Results.Json(value, TypeInfo<T>(), statusCode: status);

    /// <summary>400 that names one field.</summary>
    public static IResult Invalid(string field, string problem) =>
        Results.ValidationProblem(new Dictionary<string, string[]> { [field] = [problem] }, $"{field}: {problem}");

    private static bool TryRead<T>(
        ReadOnlyMemory<byte> json, [NotNullWhen(true)] out T? value, out string field, out string problem)
        where T : class
    {
        value = null;
        field = "body";
        problem = "A JSON object is required.";
        try
        {
            using var document = JsonDocument.Parse(json, new JsonDocumentOptions { MaxDepth = Options.MaxDepth });
            if (document.RootElement.ValueKind != JsonValueKind.Object)
            {
                return false;
            }

            if (TypeInfo<T>().Properties.FirstOrDefault(p => p.IsRequired && !Has(document.RootElement, p.Name)) is { } missing)
            {
                field = missing.Name;
                problem = "The field is missing.";
                return false;
            }

            value = document.Deserialize(TypeInfo<T>());
            return value is not null;
        }
        catch (Exception e) when (e is JsonException or FormatException or InvalidOperationException)
        {
            // The serializer's own words for such a value name a type of this program; those of our converters say what is right.
            field = (e as JsonException)?.Path is { Length: > 2 } path ? path[2..] : "body";
            problem = e is JsonException && !e.Message.Contains("could not be converted", StringComparison.Ordinal) && !e.Message.Contains(" type '", StringComparison.Ordinal)
                ? "The value cannot be read: " + e.Message
                : "The value is null, incomplete, of the wrong type or out of range.";
            return false;
        }
    }

    private static JsonTypeInfo<T> TypeInfo<T>() => (JsonTypeInfo<T>)Options.GetTypeInfo(typeof(T));

    private static bool Has(JsonElement element, string name) =>
        element.EnumerateObject().Any(p => string.Equals(p.Name, name, StringComparison.OrdinalIgnoreCase));
}
