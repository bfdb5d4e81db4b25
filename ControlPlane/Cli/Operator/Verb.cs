using System.CommandLine;
using ShardConsole.ControlPlane.Cli.Remote;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>A top-level command that calls the REST API, with the flags that all such commands share.</summary>
internal sealed class Verb
{
    private const int MaxLimit = 100_000;

    private readonly Option<bool> json = new("--json") { Description = "Print the result as one JSON document", Recursive = true };
    private readonly ConnectionOptions connection;
    private readonly Func<CommandHost> createHost;

    public Verb(string name, string description, Func<CommandHost> createHost)
    {
        Command = new Command(name, description) { json };
        connection = new ConnectionOptions(Command);
        this.createHost = createHost;
    }

    public Command Command { get; }

    /// <summary>--reason, which goes into the audit log.</summary>
    public static Option<string> Reason(bool required) => new("--reason") { Description = "Reason for the audit log", Required = required };

    public static Option<int> Limit(int rows)
    {
        var limit = new Option<int>("--limit") { Description = "Maximum number of rows", DefaultValueFactory = _ => rows };
        limit.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && int.TryParse(token.Value, out var value) && value is < 1 or > MaxLimit)
            {
                result.AddError($"--limit {value} is outside 1..{MaxLimit}.");
            }
        });
        return limit;
    }

    /// <summary>Sets the action of the verb itself.</summary>
    public Command Runs(Func<Invocation, Task<int>> action) => SetAction(Command, action);

    /// <summary>Adds a subcommand.</summary>
    public Command Add(string name, string description, Func<Invocation, Task<int>> action)
    {
        var subcommand = new Command(name, description);
        Command.Subcommands.Add(subcommand);
        return SetAction(subcommand, action);
    }

    /// <summary>Connects and runs an action.</summary>
    public async Task<int> InvokeAsync(ParseResult parsed, Func<Invocation, Task<int>> action, CancellationToken cancellation)
    {
        var host = createHost();
        using var api = connection.Connect(parsed, host.Environment, host.Handler);
        try
        {
            return await action(new Invocation(parsed, api, new Printer(host, parsed.GetValue(json)), host, cancellation));
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            throw new RemoteException(ExitCodes.Interrupted, "Interrupted. Work that the cluster has accepted continues.");
        }
    }

    private Command SetAction(Command command, Func<Invocation, Task<int>> action)
    {
        command.SetAction((parsed, cancellation) => InvokeAsync(parsed, action, cancellation));
        return command;
    }
}
