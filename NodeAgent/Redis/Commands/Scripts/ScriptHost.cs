using ShardConsole.NodeAgent.Redis.Commands.Jobs;
using ShardConsole.NodeAgent.Redis.Lua;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;

namespace ShardConsole.NodeAgent.Redis.Commands.Scripts;

/// <summary>Executes the commands of one run of a script, and stops it at its time limit or on SCRIPT KILL.</summary>
/// <param name="refusesGrowth">The memory limit is exceeded, and the script has no flag that allows that.</param>
internal sealed class ScriptHost(JobContext context, bool isReadOnly, bool refusesGrowth) : IScriptHost, IDisposable
{
    private readonly ClientServices services = context.Services;
    private readonly ReplyBuffer reply = new(context.Services.Options.HardOutputBytes);
    private ClientContext? client;

    /// <summary>Lends the worker's sandbox and a new host.</summary>
    public static void Use(JobContext context, bool isReadOnly, bool refusesGrowth, Action<LuaSandbox, ScriptHost> use)
    {
        using var host = new ScriptHost(context, isReadOnly, refusesGrowth);
        try
        {
            use(context.Worker.BeginScript(context.Timer.BeganAt), host);
        }
        catch (LimitExceededException e)
        {
            throw new JobFailedException(e.Message);
        }
        finally
        {
            context.Worker.EndScript();
        }
    }

    /// <inheritdoc/>
    public bool IsCommand(ReadOnlySpan<byte> name) => services.Commands.Find(name) is not null;

    /// <inheritdoc/>
    public void CheckLimits()
    {
        context.Draft?.CheckHold();
        if (context.Worker.IsKilled)
        {
            throw new JobFailedException("ERR Script killed by user with SCRIPT KILL...");
        }

        if (context.Timer.Tick().TotalMilliseconds > services.Options.ScriptTimeMs)
        {
            throw new JobFailedException($"ERR Script exceeded the time limit of {services.Options.ScriptTimeMs} ms "
                + $"({ClientProtocolOptions.Section}:{nameof(ClientProtocolOptions.ScriptTimeMs)}) and changed nothing");
        }
    }

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Call(CommandArgs args, int protocol)
    {
        reply.Clear();
        var spec = services.Commands.Find(args);
        var error = Check(spec, args) ?? (spec!.Node is null ? RunOnKeys(spec, args, protocol) : RunOnNode(spec, args, protocol));
        if (error is not null)
        {
            reply.Clear();
            new RespWriter(reply, protocol).Error(error);
        }

        return reply.Written;
    }

    /// <inheritdoc/>
    public void Dispose() => reply.Dispose();

    private string? Check(CommandSpec? spec, CommandArgs args)
    {
        if (spec is null || (spec.Subcommands.Count > 0 && args.Count > 1))
        {
            return "ERR Unknown Redis command called from script";
        }

        if (!spec.AcceptsCount(args.Count))
        {
            return "ERR Wrong number of args calling Redis command from script";
        }

        // A node command that writes, such as FLUSHALL, cannot be part of the script's entry.
        if (spec.Has(CommandFlags.NoScript) || (spec is { Read: null, Write: null } && (spec.Node is null || spec.Has(CommandFlags.Write))))
        {
            return "ERR This Redis command is not allowed from script";
        }

        if (isReadOnly && (spec.Has(CommandFlags.Write) || spec.Preview is not null))
        {
            return "ERR Write commands are not allowed from read-only scripts.";
        }

        // As in Redis, a script that has begun to write may finish.
        return refusesGrowth && spec.Has(CommandFlags.DenyOom) && !context.HasWritten ? Replies.OutOfMemory : null;
    }

    private string? RunOnKeys(CommandSpec spec, CommandArgs args, int protocol)
    {
        var error = CommandKeys.Locate(spec, args, services.Options.MaxKeyBytes, out var slot, out _);
        if (error is null && context.Draft is null)
        {
            throw new SlotNeededException(slot);
        }

        if (error == Replies.CrossSlot || (error is null && slot != context.Slot))
        {
            return "ERR Script attempted to access keys that do not hash to the same slot";
        }

        if (error is null)
        {
            CheckValues(args);
            context.Execute(spec, args, protocol, reply);
        }

        return error;
    }

    /// <summary>For a client's commands, the parser does this.</summary>
    private void CheckValues(CommandArgs args)
    {
        for (var i = 1; i < args.Count; i++)
        {
            if (args[i].Length > services.Options.Limits.MaxBulkBytes)
            {
                throw new JobFailedException(
                    $"ERR Script passed an argument of more than {services.Options.Limits.MaxBulkBytes} bytes and changed nothing");
            }
        }
    }

    private string? RunOnNode(CommandSpec spec, CommandArgs args, int protocol)
    {
        CheckValues(args);
        client ??= JobReplies.DetachedClient(services);
        client.Session.Protocol = protocol;
        if ((spec.Preview ?? spec.Node)!(client, args, new RespWriter(reply, protocol)) != NodeVerdict.Replied || reply.Length == 0)
        {
            return $"TRYAGAIN '{spec.Name}' would have to wait, which a script cannot";
        }

        if (spec.Preview is not null && reply.Written[0] != '-')
        {
            context.Defer(args);
        }

        return null;
    }
}
