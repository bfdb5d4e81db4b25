namespace ShardConsole.NodeAgent.Redis.Commands;

/// <summary>
/// An argument of a command, as it is documented. Written "name:type"; "TOKEN", a word that stands for itself; "TOKEN=name:type", one that comes before its value; "name{a|b}", one
/// of them; "name(a b)", all of them; behind it "*" any number, "?" may be left out.
/// </summary>
/// <param name="Type">Redis's word: string, integer, double, key, pattern, unix-time, pure-token, oneof or block.</param>
/// <param name="Token">The word that is typed as it is; null: there is none.</param>
/// <param name="Parts">Of a oneof or block.</param>
internal sealed record ArgumentSyntax(string Name, string Type, string? Token, IReadOnlyList<ArgumentSyntax> Parts, bool IsOptional, bool IsMultiple)
{
    /// <summary>Reads arguments with blanks between them.</summary>
    public static IReadOnlyList<ArgumentSyntax> Read(string text) => new Reader(text).ReadAll(' ');

    private sealed class Reader(string text)
    {
        private int at;

        public List<ArgumentSyntax> ReadAll(char between)
        {
            var all = new List<ArgumentSyntax> { ReadOne() };
            while (Takes(between))
            {
                all.Add(ReadOne());
            }

            return all;
        }

        private ArgumentSyntax ReadOne()
        {
            var (name, token, type, parts) = (Word(), (string?)null, "pure-token", new List<ArgumentSyntax>());
            if (Takes('='))
            {
                (token, name) = (name, Word());
            }

            if (Takes(':'))
            {
                type = Word();
            }
            else if (Takes('{'))
            {
                (type, parts) = ("oneof", ReadAll('|'));
                _ = Takes('}');
            }
            else if (Takes('('))
            {
                (type, parts) = ("block", ReadAll(' '));
                _ = Takes(')');
            }
            else
            {
                (token, name) = (name, name.ToLowerInvariant());
            }

            var isMultiple = Takes('*');
            return new ArgumentSyntax(name, type, token, parts, Takes('?'), isMultiple);
        }

        private string Word()
        {
            var from = at;
            while (at < text.Length && (char.IsAsciiLetterOrDigit(text[at]) || text[at] == '-'))
            {
                at++;
            }

            return text[from..at];
        }

        private bool Takes(char wanted)
        {
            if (at == text.Length || text[at] != wanted)
            {
                return false;
            }

            at++;
            return true;
        }
    }
}
