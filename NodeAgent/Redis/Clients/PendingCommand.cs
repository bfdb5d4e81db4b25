using System.Text;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Commands.PubSub;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>The command that a connection is about to execute: its row, its slot, or the error that it gets instead. One per connection, used for each command.</summary>
internal sealed class PendingCommand(ClientServices services, ClientSession session)
{
    private const int ShownName = 128;

    /// <summary>The row it is judged by; null where there is none.</summary>
    public CommandSpec? Spec { get; private set; }

    /// <summary>Hash slot of its keys, or <see cref="CommandKeys.NoSlot"/>.</summary>
    public int Slot { get; private set; }

    /// <summary>The index of its first key; 0 if there is none.</summary>
    public int FirstKey { get; private set; }

    /// <summary>The error that answers it without anything being executed; null where there is none.</summary>
    public string? Refusal { get; set; }

    /// <summary>Whether it runs on a worker of its own already.</summary>
    public bool IsOffloaded { get; set; }

    /// <summary>Where the read went that met expired keys.</summary>
    public CommandRoute ReadRoute { get; set; }

    /// <summary>The change that a held command waits for: taken before the decision to hold it.</summary>
    public Task Change { get; set; } = Task.CompletedTask;

    /// <summary>The latest <see cref="CommandSpec.Fetch"/> that a command had to wait for.</summary>
    public Task Fetching { get; private set; } = Task.CompletedTask;

    /// <summary>Looks at a command that was just parsed, and says whether it has to wait before it is executed.</summary>
    public ClientStep Begin(CommandArgs args)
    {
        IsOffloaded = false;
        Spec = services.Commands.Find(args);
        Refusal = Check(args);
        if (Refusal is not null || Fetch(args) is not { IsCompleted: false } fetching)
        {
            return ClientStep.Next;
        }

        Fetching = fetching;
        return ClientStep.Fetch;
    }

    private Task? Fetch(CommandArgs args) => Spec!.ReadsLibraries ? ConfirmLibrariesAsync() : Spec.Fetch?.Invoke(services, args);

    private async Task ConfirmLibrariesAsync() => Refusal = await services.Libraries.ConfirmAsync();

    private string? Check(CommandArgs args)
    {
        if (Spec is null)
        {
            return UnknownCommand(args);
        }

        if (Spec.Subcommands.Count > 0 && args.Count > 1)
        {
            return $"ERR unknown subcommand '{Show(args[1])}'. Try {Spec.Name.ToUpperInvariant()} HELP.";
        }

        if (!Spec.AcceptsCount(args.Count))
        {
            return Errors.WrongArity(Spec.Name);
        }

        if (!session.Authenticated && !Spec.Has(CommandFlags.NoAuth))
        {
            return "NOAUTH Authentication required.";
        }

        var error = CommandKeys.Locate(Spec, args, services.Options.MaxKeyBytes, out var slot, out var firstKey);
        (Slot, FirstKey) = (slot, firstKey);
        return error ?? (SubscribedMode.IsOn(session) ? SubscribedMode.Refusal(Spec) : null);
    }

    private static string UnknownCommand(CommandArgs args)
    {
        var text = new StringBuilder($"ERR unknown command '{Show(args[0])}', with args beginning with: ");
        var shown = 0;
        for (var i = 1; i < args.Count && shown < ShownName; i++)
        {
            var part = Encoding.Latin1.GetString(args[i][..Math.Min(args[i].Length, ShownName - shown)]);
            text.Append('\'').Append(part).Append("' ");
            shown += part.Length + 3;
        }

        return text.ToString();
    }

    private static string Show(ReadOnlySpan<byte> word) => Encoding.Latin1.GetString(word[..Math.Min(word.Length, ShownName)]);
}
