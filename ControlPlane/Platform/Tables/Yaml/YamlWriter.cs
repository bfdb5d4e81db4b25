using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace ShardConsole.ControlPlane.Platform.Tables.Yaml;

/// <summary>Writes JSON as YAML that means the same in YAML 1.1 and 1.2.</summary>
internal static partial class YamlWriter
{
    public static string Write(JsonObject root)
    {
        using var text = new StringWriter { NewLine = "\n" };
        var emitter = new Emitter(text, EmitterSettings.Default.WithIndentedSequences().WithNewLine("\n"));
        emitter.Emit(new StreamStart());
        emitter.Emit(new DocumentStart());
        Emit(emitter, root);
        emitter.Emit(new DocumentEnd(isImplicit: true));
        emitter.Emit(new StreamEnd());
        return text.ToString();
    }

    private static void Emit(Emitter emitter, JsonNode node)
    {
        switch (node)
        {
            case JsonObject map:
                emitter.Emit(new MappingStart());
                foreach (var (key, value) in map)
                {
                    emitter.Emit(new Scalar(key));
                    Emit(emitter, value!);
                }

                emitter.Emit(new MappingEnd());
                break;
            case JsonArray list:
                emitter.Emit(
                    new SequenceStart(default, default, true, list is [JsonObject, ..] ? SequenceStyle.Block : SequenceStyle.Flow));
                foreach (var item in list)
                {
                    Emit(emitter, item!);
                }

                emitter.Emit(new SequenceEnd());
                break;
            default:
                var isPlain = node.GetValueKind() != JsonValueKind.String || Plain().IsMatch($"{node}");
                emitter.Emit(new Scalar(default, default, $"{node}", isPlain ? ScalarStyle.Plain : ScalarStyle.DoubleQuoted, true, true));
                break;
        }
    }

    [GeneratedRegex(@"\A(?!(y|n|yes|no|on|off|true|false|null)\z)[a-z][a-z0-9/_-]*( [a-z0-9/_-]+)*\z", RegexOptions.IgnoreCase)]
    private static partial Regex Plain();
}
