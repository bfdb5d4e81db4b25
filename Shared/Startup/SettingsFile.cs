using System.Text;
using System.Text.Json;

namespace ShardConsole.Shared.Startup;

/// <summary>A configuration key and where it is set: a file and line.</summary>
public sealed record SettingKey(string Key, string Origin);

/// <summary>Checks appsettings.json before the framework reads it, because the framework's errors name no line.</summary>
public static class SettingsFile
{
    public const string Name = "appsettings.json";

    /// <summary>Host arguments that turn off the file watcher. It needs an inotify instance, and nothing here is reloaded.</summary>
    public static string[] NoWatcher => ["--hostBuilder:reloadConfigOnChange=false"];

    /// <summary>The keys of a folder's appsettings.json and appsettings.ENVIRONMENT.json. Both are optional.</summary>
    /// <exception cref="StartupException">A file is unreadable or malformed, or sets a key twice.</exception>
    public static IReadOnlyList<SettingKey> Check(string folder)
    {
        var environment = Environment.GetEnvironmentVariable("DOTNET_ENVIRONMENT")
            ?? Environment.GetEnvironmentVariable("ASPNETCORE_ENVIRONMENT") ?? "Production";
        string[] paths = [Path.Combine(folder, Name), Path.Combine(folder, $"appsettings.{environment}.json")];
        return [.. paths.Where(File.Exists).SelectMany(Read)];
    }

    private static List<SettingKey> Read(string path)
    {
        try
        {
            return Parse(path, Encoding.UTF8.GetBytes(File.ReadAllText(path)));
        }
        catch (JsonException e)
        {
            // The parser's message can quote the text, which may be a password.
            throw new StartupException(
                $"{path}, line {e.LineNumber + 1}, column {e.BytePositionInLine + 1}: invalid JSON. "
                + "Look for a missing comma, quote or brace at or before this place.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidOperationException)
        {
            throw new StartupException($"{path} cannot be read ({e.Message}). Correct it or remove it.");
        }
    }

    private static List<SettingKey> Parse(string path, byte[] json)
    {
        var options = new JsonReaderOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };
        var reader = new Utf8JsonReader(json, options);
        var lines = new OrderedDictionary<string, int>(StringComparer.OrdinalIgnoreCase);
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject)
        {
            throw new StartupException($"{path}, line {Line(reader)}: the settings must be a JSON object, in braces.");
        }

        Visit(ref reader, null);

        // Throws if anything follows the object.
        reader.Read();
        return [.. lines.Select(entry => new SettingKey(entry.Key, $"{path}, line {entry.Value}"))];

        int Line(in Utf8JsonReader at) => json.AsSpan(0, (int)at.TokenStartIndex).Count((byte)'\n') + 1;

        void Visit(ref Utf8JsonReader at, string? key)
        {
            if (at.TokenType is not (JsonTokenType.StartObject or JsonTokenType.StartArray))
            {
                if (!lines.TryAdd(key!, Line(at)))
                {
                    throw new StartupException($"{path}, line {Line(at)}: {key} is already set on line {lines[key!]}. Remove one of them.");
                }

                return;
            }

            for (var index = 0; at.Read() && at.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray); index++)
            {
                var name = $"{index}";
                if (at.TokenType == JsonTokenType.PropertyName)
                {
                    name = at.GetString()!;
                    at.Read();
                }

                Visit(ref at, key is null ? name : $"{key}:{name}");
            }
        }
    }
}
