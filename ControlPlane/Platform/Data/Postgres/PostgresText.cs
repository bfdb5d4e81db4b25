using System.Data.Common;
using System.Text;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;

namespace ShardConsole.ControlPlane.Platform.Data.Postgres;

/// <summary>
/// Lets PostgreSQL hold any text that SQLite holds. NUL, which PostgreSQL rejects, is escaped reversibly, so that the audit's hashes
/// stay valid. Escaping applies to the parameters of every command, raw SQL included; <see cref="Reader"/> undoes it.
/// </summary>
internal sealed class PostgresText : DbCommandInterceptor
{
    public static readonly PostgresText Instance = new();

    /// <summary>Persisted. A Unicode noncharacter: followed by "0" it stands for NUL, and followed by "1" for itself.</summary>
    private const string Mark = "\uFDD0";

    public static string Escape(string text)
    {
        // Npgsql rejects half a surrogate pair. SQLite and the audit's hash replace it, as this round trip does.
        var valid = text.AsSpan().ContainsAnyInRange('\uD800', '\uDFFF') ? Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) : text;
        return valid.Replace(Mark, Mark + "1", StringComparison.Ordinal).Replace("\0", Mark + "0", StringComparison.Ordinal);
    }

    public static string Unescape(string text) =>
        text.Replace(Mark + "0", "\0", StringComparison.Ordinal).Replace(Mark + "1", Mark, StringComparison.Ordinal);

    public override DbCommand CommandInitialized(CommandEndEventData eventData, DbCommand result)
    {
        foreach (DbParameter parameter in result.Parameters)
        {
            if (parameter.Value is string text)
            {
                parameter.Value = Escape(text);
            }
            else if (parameter.Value is IEnumerable<string> texts)
            {
                parameter.Value = texts.Select(Escape).ToArray();
            }
        }

        return result;
    }

    /// <summary>Unescapes the text columns.</summary>
    internal sealed class Reader() : ValueConverter<string, string>(text => text, stored => Unescape(stored));
}
