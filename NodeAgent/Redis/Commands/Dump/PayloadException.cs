namespace ShardConsole.NodeAgent.Redis.Commands.Dump;

/// <summary>A DUMP payload cannot be restored. The message is the error that answers the command.</summary>
internal sealed class PayloadException(string message) : Exception(message)
{
    /// <summary>Refuses the payload as malformed unless the condition holds.</summary>
    public static void Require(bool condition)
    {
        if (!condition)
        {
            throw Malformed();
        }
    }

    public static PayloadException Malformed() => new("ERR Bad data format");
}
