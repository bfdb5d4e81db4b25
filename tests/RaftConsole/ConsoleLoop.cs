using System.Text;
using ShardConsole.NodeAgent.Raft;

namespace ShardConsole.RaftConsole;

/// <summary>
/// The protocol of the console: blocks of lines that end with a blank line or the end of the input, each answered by "ok" or "error: text", one line of JSON and
/// a line ".". Lines that begin with # are comments. Where a directive takes no body, each further line of a block is a directive of its own; the first that
/// fails ends the block. What follows a line "----" (a recorded output) is skipped.
/// </summary>
internal static class ConsoleLoop
{
    /// <summary>Longest block in characters.</summary>
    public const int MaxBlock = 1 << 20;

    /// <param name="input">Directives.</param>
    /// <param name="output">Answers.</param>
    /// <param name="trace">Takes every event of the cores as a line of JSON; null: no trace.</param>
    public static void Run(TextReader input, TextWriter output, TextWriter? trace = null)
    {
        var script = new RaftScript(trace is null ? null : e => trace.WriteLine(RaftTraceLine.Of(e)));
        var block = new StringBuilder();
        while (input.ReadLine() is { } line)
        {
            if (!string.IsNullOrWhiteSpace(line))
            {
                // One block that is too long is refused as a whole, so its rest need not be kept.
                block.Append(block.Length <= MaxBlock && !line.TrimStart().StartsWith('#') ? line + "\n" : "");
                continue;
            }

            Answer(script, block, output);
        }

        Answer(script, block, output);
    }

    private static void Answer(RaftScript script, StringBuilder block, TextWriter output)
    {
        var text = block.ToString();
        block.Clear();
        if (text.Length == 0)
        {
            return;
        }

        var (answer, result) = Execute(script, text);
        output.Write($"{answer}\n{StateLine.Of(script, result)}\n.\n");
        output.Flush();
    }

    private static (string Answer, string Result) Execute(RaftScript script, string block)
    {
        try
        {
            if (block.Length > MaxBlock)
            {
                throw new ScriptException($"a directive has {MaxBlock} characters at most");
            }

            var results = Directives(block).Select(script.Execute).Where(r => r.Length > 0).ToList();
            return ("ok", string.Join('\n', results));
        }
        catch (ScriptException e)
        {
            return ($"error: {OneLine(e.Message)}", "");
        }
        catch (Exception e) when (e is RaftInvariantException or InvalidOperationException or ArgumentException)
        {
            // A script may bring about what no network can. The cores say what they do not bear.
            return ($"error: {OneLine(e.Message)}", "");
        }
    }

    /// <summary>The directives of a block, each with its body. A line that ends with a backslash goes on in the next one.</summary>
    private static List<string> Directives(string block)
    {
        var directives = new List<string>();
        foreach (var line in block.Replace("\\\n", " ", StringComparison.Ordinal).Split('\n', StringSplitOptions.RemoveEmptyEntries).TakeWhile(l => l.Trim() != "----"))
        {
            if (directives is [.., var last] && last.TrimStart().StartsWith("propose-conf-change", StringComparison.Ordinal) && !IsDirective(line))
            {
                directives[^1] = $"{last}\n{line}";
            }
            else
            {
                directives.Add(line);
            }
        }

        return directives;
    }

    /// <summary>A body names changes, as "v4 r1"; a directive's first word is longer than its kind and a number.</summary>
    private static bool IsDirective(string line) => line.TrimStart() is [_, >= 'a' and <= 'z', ..];

    private static string OneLine(string text) => text.ReplaceLineEndings(" ");
}
