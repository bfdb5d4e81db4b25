using System.Text;
using ShardConsole.NodeAgent.Redis.Commands.Jobs;
using ShardConsole.NodeAgent.Redis.Lua;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;

namespace ShardConsole.NodeAgent.Redis.Commands.Scripts;

/// <summary>One call of a script or function.</summary>
/// <param name="error">The reply if there is no script.</param>
/// <param name="command">The call, encoded; null for SCRIPT LOAD, which only compiles.</param>
internal sealed class ScriptJob(Script? script, string? error, byte[]? command, bool isReadOnly) : IAtomicJob
{
    /// <inheritdoc/>
    public bool IsReadOnly => isReadOnly || script?.Has("no-writes") == true;

    /// <summary>The script is cached at once, so that an EVALSHA later in the same pipeline finds it.</summary>
    public static ScriptJob Eval(ClientServices services, byte[] command, bool isReadOnly) =>
        new(Script.Load(DecodedCommand.Of(command)[1], services.Scripts, out var error), error, command, isReadOnly);

    public static ScriptJob EvalSha(ClientServices services, byte[] command, bool isReadOnly) =>
        new(Find(services, DecodedCommand.Of(command)[1]), "NOSCRIPT No matching script. Please use EVAL.", command, isReadOnly);

    public static ScriptJob Load(ClientServices services, byte[] command) =>
        new(Script.Load(DecodedCommand.Of(command)[2], services.Scripts, out var error), error, command: null, isReadOnly: false);

    public static Script? Find(ClientServices services, ReadOnlySpan<byte> sha) =>
        sha.Length == Script.ShaLength ? services.Scripts.Find(Encoding.Latin1.GetString(sha)) : null;

    /// <summary>The <see cref="CommandSpec.Fetch"/> of EVALSHA.</summary>
    public static Task FetchAsync(ClientServices services, CommandArgs args) =>
        services.ScriptExchange is { } exchange && Find(services, args[1]) is null && args[1].Length == Script.ShaLength
            && Ascii.IsValid(args[1])
            ? exchange.FetchAsync(Encoding.ASCII.GetString(args[1]))
            : Task.CompletedTask;

    /// <inheritdoc/>
    public void Run(JobContext context, int protocol, ReplyBuffer reply)
    {
        if ((script is null ? error : Refusal(context, script)) is { } refusal)
        {
            new RespWriter(reply, protocol).Error(refusal);
            return;
        }

        ScriptHost.Use(
            context, IsReadOnly, refusesGrowth: script!.Flags is null && context.IsOutOfMemory,
            (sandbox, host) => Run(context, script, sandbox, host, new RespWriter(reply, protocol)));
    }

    private void Run(JobContext context, Script source, LuaSandbox sandbox, ScriptHost host, RespWriter reply)
    {
        if (sandbox.Compile(source.Sha, source.Body, isLibrary: source.Function is not null, host) is { } invalid)
        {
            context.Services.Scripts.Remove(source.Sha);
            reply.Error(invalid);
        }
        else if (command is null)
        {
            reply.Bulk(source.Sha);
        }
        else
        {
            var args = DecodedCommand.Of(command);
            _ = ScriptCommands.FindKeys(args, out var first, out var end);
            sandbox.Run(source.Sha, source.Function, args, first, end, (uint)context.Services.NextRandom(), host, reply);
        }
    }

    /// <summary>A script with a shebang has declared what it needs, and is refused before it starts.</summary>
    private string? Refusal(JobContext context, Script source) =>
        command is null || source.Flags is null ? null
        : source.Has("no-cluster") ? "ERR Can not run script on cluster, 'no-cluster' flag is set."
        : source.Has("no-writes") ? null
        : isReadOnly ? "ERR Can not execute a script with write flag using *_ro command."
        : !source.Has("allow-oom") && context.IsOutOfMemory ? Replies.OutOfMemory
        : null;
}
