using System.Text;
using ShardConsole.NodeAgent.Redis.Commands.Jobs;
using ShardConsole.NodeAgent.Redis.Commands.Scripts;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Machines.Meta;

namespace ShardConsole.NodeAgent.Redis.Commands.Functions;

/// <summary>FCALL or FCALL_RO: finds the function, and runs it as a script.</summary>
internal sealed class FunctionCall(byte[] command, bool isReadOnly) : IAtomicJob
{
    /// <inheritdoc/>
    public void Run(JobContext context, int protocol, ReplyBuffer reply)
    {
        var script = context.Services.Libraries.Current.Find(Encoding.Latin1.GetString(DecodedCommand.Of(command)[1]));
        new ScriptJob(script, "ERR Function not found", command, isReadOnly).Run(context, protocol, reply);
    }
}

/// <summary>FUNCTION LOAD: runs a library's top level on a worker to learn its functions, then stores it in the meta group.</summary>
internal sealed class LibraryLoad(byte[] command) : IAtomicJob
{
    private LoadLibrary? compiled;

    /// <summary>Returns the command's reply.</summary>
    public async Task<byte[]> ExecuteAsync(ClientContext client)
    {
        var (reply, error) = await JobRouter.RunAsync(client, this, CommandKeys.NoSlot, "function|load", command.Length);
        if (compiled is not null)
        {
            error ??= await client.Services.Libraries.ChangeAsync(compiled);
        }

        return error is null ? reply! : JobReplies.Error(error);
    }

    /// <inheritdoc/>
    public string OnFailed(string error)
    {
        compiled = null;
        return error;
    }

    /// <inheritdoc/>
    public void Run(JobContext context, int protocol, ReplyBuffer reply)
    {
        var args = DecodedCommand.Of(command);
        for (var i = 2; i < args.Count - 1; i++)
        {
            if (!args.Is(i, "REPLACE"u8))
            {
                throw new JobFailedException($"ERR Unknown option given: {Encoding.Latin1.GetString(args[i])}");
            }
        }

        var library = Library.Parse(args[args.Count - 1], out var error) ?? throw new JobFailedException(error!);
        var script = Library.ScriptOf(args[args.Count - 1].ToArray());
        ScriptHost.Use(context, isReadOnly: true, refusesGrowth: false, (sandbox, host) =>
        {
            error = sandbox.Compile(script.Sha, script.Body, isLibrary: true, host);
            library = error is null ? library with { Functions = sandbox.FunctionsOf(script.Sha) } : library;
        });
        if (error is not null)
        {
            throw new JobFailedException(error);
        }

        compiled = new LoadLibrary(library.ToStored(), Replaces: args.Count > 3);
        new RespWriter(reply, protocol).Bulk(library.Name);
    }
}
