using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>Small steps of the program's start.</summary>
internal static partial class NodeStartup
{
    /// <summary>Stops the start where something is wrong; the message has one line per problem.</summary>
    /// <exception cref="StartupException">There are problems.</exception>
    public static void ThrowOn(IReadOnlyList<string> problems)
    {
        if (problems.Count > 0)
        {
            throw new StartupException(string.Join('\n', problems));
        }
    }

    /// <summary>Tells the log what was done before there was one; null: nothing.</summary>
    public static void MaybeSay(ILogger log, string? sentence)
    {
        if (sentence is not null)
        {
            Said(log, sentence);
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "{Sentence}")]
    private static partial void Said(ILogger logger, string sentence);
}
