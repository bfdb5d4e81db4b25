using System.Text;
using ShardConsole.NodeAgent.Redis.Commands.Jobs;
using ShardConsole.NodeAgent.Redis.Commands.Scripts;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Functions;

/// <summary>FCALL or FCALL_RO: finds the function, and runs it as a script.</summary>
internal sealed class FunctionCall(byte[] command, bool isReadOnly) : IAtomicJob
{
    /// <inheritdoc/>
    public void Run(JobContext context, int protocol, ReplyBuffer reply)
    {
        var script = context.Services.Libraries.Find(Encoding.Latin1.GetString(DecodedCommand.Of(command)[1]));
        new ScriptJob(script, "ERR Function not found", command, isReadOnly).Run(context, protocol, reply);
    }
}

/// <summary>FUNCTION LOAD: runs a library's top level, and stores it with its functions. Having no slot, it runs only once.</summary>
internal sealed class LibraryLoad(byte[] command) : IAtomicJob
{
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
        var script = library.ToScript();
        ScriptHost.Use(context, isReadOnly: true, refusesGrowth: false, (sandbox, host) =>
        {
            error = sandbox.Compile(script.Sha, script.Body, isLibrary: true, host);
            library = error is null ? library with { Functions = sandbox.FunctionsOf(script.Sha) } : library;
        });
        if ((error ?? context.Services.Libraries.Add(library, replaces: args.Count > 3)) is { } refusal)
        {
            throw new JobFailedException(refusal);
        }

        new RespWriter(reply, protocol).Bulk(library.Name);
    }
}
