using System.Collections;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Api.Answers;

/// <summary>
/// Rows of REST for spreadsheets. Columns follow from the type of the rows alone, so that they are the same for every answer: each plain field, those of objects as "status.phase",
/// lists of words or whole numbers in one cell. Series of measurements and lists of objects are left out: JSON has them.
/// </summary>
internal static class CsvTable
{
    private const int MostDepth = 3;

    /// <summary>Head and rows.</summary>
    public static string Write(Type type, IEnumerable rows, JsonSerializerOptions json)
    {
        var columns = ColumnsOf(type, "", row => row, json, 0).ToList();
        var text = new StringBuilder().AppendJoin(',', columns.Select(c => c.Name)).Append('\n');
        foreach (var row in rows)
        {
            text.AppendJoin(',', columns.Select(c => c.Cell(row))).Append('\n');
        }

        return text.ToString();
    }

    private static IEnumerable<(string Name, Func<object?, string> Cell)> ColumnsOf(Type type, string prefix, Func<object?, object?> of, JsonSerializerOptions json, int depth)
    {
        foreach (var field in json.GetTypeInfo(type).Properties.Where(p => p.Get is not null))
        {
            var (name, info) = (prefix + field.Name, json.GetTypeInfo(field.PropertyType));
            object? Value(object? row) => of(row) is { } owner ? field.Get!(owner) : null;
            switch (info.Kind)
            {
                case JsonTypeInfoKind.None:
                    yield return (name, row => CellOf(Value(row), info));
                    break;
                case JsonTypeInfoKind.Object when depth < MostDepth:
                    foreach (var column in ColumnsOf(field.PropertyType, name + ".", Value, json, depth + 1))
                    {
                        yield return column;
                    }

                    break;
                case JsonTypeInfoKind.Enumerable when info.ElementType is { } element && IsWord(element, json):
                    yield return (name, row => CsvCell.Quoted(string.Join(' ', WordsOf(Value(row), json.GetTypeInfo(element)))));
                    break;
                default:
                    break;
            }
        }
    }

    private static bool IsWord(Type type, JsonSerializerOptions json) =>
        json.GetTypeInfo(type).Kind == JsonTypeInfoKind.None && type != typeof(double) && type != typeof(float) && type != typeof(DateTimeOffset) && type != typeof(TimeSpan);

    private static IEnumerable<string> WordsOf(object? list, JsonTypeInfo element)
    {
        // Of an immutable array that was never set there is nothing to read.
        var json = list is null ? default : JsonSerializer.SerializeToElement(list, list.GetType(), element.Options);
        return json.ValueKind == JsonValueKind.Array ? json.EnumerateArray().Select(e => e.ToString()) : [];
    }

    private static string CellOf(object? value, JsonTypeInfo info)
    {
        var json = value is null ? default : JsonSerializer.SerializeToElement(value, info);
        return json.ValueKind switch
        {
            JsonValueKind.Undefined or JsonValueKind.Null => "",
            JsonValueKind.String => CsvCell.Quoted(json.GetString()!),
            _ => json.GetRawText(),
        };
    }
}
