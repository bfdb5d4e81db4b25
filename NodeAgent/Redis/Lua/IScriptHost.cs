using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Lua;

/// <summary>All that a script can reach. An exception from any member ends the script, and is rethrown by the sandbox.</summary>
internal interface IScriptHost
{
    /// <summary>Executes a command. Returns its RESP reply, valid until the next call.</summary>
    ReadOnlySpan<byte> Call(CommandArgs args, int protocol);

    bool IsCommand(ReadOnlySpan<byte> name);

    /// <summary>Called often while the script runs. Throws to stop it.</summary>
    void CheckLimits();
}

/// <summary>A script or transaction exceeded a limit, or was killed, and changes nothing. The message is its error reply.</summary>
internal sealed class LimitExceededException(string message) : Exception(message);

/// <summary>An error that a script can catch.</summary>
internal sealed class LuaErrorException(string message) : Exception(message);
