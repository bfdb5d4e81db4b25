using System.Security.Cryptography;
using System.Text;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Server;

/// <summary>The ACL subcommands that describe a node's only user, who may do everything.</summary>
internal sealed class AclCommand : ICommandFamily
{
    public const string User = "default";

    private const string Since = "6.0.0";
    private const CommandFlags ForAll = NodeRow.Anytime | CommandFlags.NoScript;

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        new()
        {
            Name = "acl", Arity = -2, Since = Since, Summary = "A container for access control commands.", Group = "server",
            Subcommands =
            [
                NodeRow.Of("acl|whoami", 2, ForAll, Since, "Returns the connection's user.", (_, _, reply) => reply.Bulk(User)),
                NodeRow.Of("acl|users", 2, NodeRow.ForOperators, Since, "Lists the users.", (_, _, reply) =>
                    NodeRow.WriteStrings([User], reply)),
                NodeRow.Of("acl|list", 2, NodeRow.ForOperators, Since, "Lists the users with their rules.", List),
                NodeRow.Of("acl|getuser", 3, NodeRow.ForOperators, Since, "Returns the rules of a user.", GetUser),
                NodeRow.Of("acl|cat", -2, ForAll, Since, "Lists the categories, or the commands of one.", Categories),
                NodeRow.Of("acl|genpass", -2, ForAll, Since, "Generates a random password.", GeneratePassword),
                NodeRow.Of("acl|dryrun", -4, NodeRow.ForOperators, "7.0.0", "Checks whether a user may run a command.", DryRun),
                Help.Row(
                    "acl", "server", Since,
                    "CAT [<category>]", "    List the categories, or the commands in <category>.",
                    "DRYRUN <username> <command> [<arg> ...]", "    Check whether the user may run the command, without running it.",
                    "GENPASS [<bits>]", "    Generate a random password of 256 bits, or of <bits>.",
                    "GETUSER <username>", "    Return the rules of the user.",
                    "LIST", "    List the users with their rules.",
                    "USERS", "    List the users. A node has only 'default', and no command adds one.",
                    "WHOAMI", "    Return the user of this connection."),
            ],
        },
    ];

    private static string[] PasswordHashes(ClientContext client) => client.Services.Options.Password is { Length: > 0 } password
        ? [Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(password)))]
        : [];

    private static void List(ClientContext client, CommandArgs args, RespWriter reply) =>
        NodeRow.WriteStrings([$"user {User} on {(PasswordHashes(client) is [var hash] ? "#" + hash : "nopass")} ~* &* +@all"], reply);

    private static void GetUser(ClientContext client, CommandArgs args, RespWriter reply)
    {
        if (NodeRow.Word(args[2]) != User)
        {
            reply.Null();
            return;
        }

        var hashes = PasswordHashes(client);
        reply.Map(6);
        reply.Bulk("flags"u8);
        reply.Set(hashes.Length == 0 ? 2 : 1);
        reply.Bulk("on"u8);
        if (hashes.Length == 0)
        {
            reply.Bulk("nopass"u8);
        }

        reply.Bulk("passwords"u8);
        NodeRow.WriteStrings(hashes, reply);
        foreach (var word in (string[])["commands", "+@all", "keys", "~*", "channels", "&*", "selectors"])
        {
            reply.Bulk(word);
        }

        reply.Array(0);
    }

    private static void Categories(ClientContext client, CommandArgs args, RespWriter reply)
    {
        if (args.Count == 2)
        {
            NodeRow.WriteStrings(CommandTraits.AllCategories, reply);
            return;
        }

        var category = NodeRow.Word(args[2]).ToLowerInvariant();
        if (args.Count > 3 || !CommandTraits.AllCategories.Contains(category))
        {
            reply.Error(args.Count > 3 ? NodeRow.TooManyArguments(args) : $"ERR Unknown category '{NodeRow.Word(args[2])}'");
            return;
        }

        var rows = CommandTraits.Rows(client.Services.Commands);
        NodeRow.WriteStrings([.. rows.Where(spec => CommandTraits.Categories(spec).Contains(category)).Select(spec => spec.Name)], reply);
    }

    private static void GeneratePassword(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var bits = 256L;
        var error = args.Count > 3 ? NodeRow.TooManyArguments(args)
            : args.Count == 3 && !RespNumber.TryParseInteger(args[2], out bits) ? Errors.NotInteger
            : bits is < 1 or > 4096
                ? "ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to 4096"
                : null;
        if (error is not null)
        {
            reply.Error(error);
            return;
        }

        reply.Bulk(RandomNumberGenerator.GetHexString((int)(bits + 3) / 4, lowercase: true));
    }

    private static void DryRun(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var call = args.Skip(3);
        var spec = CommandTraits.RowOf(client.Services.Commands, call);
        var error = NodeRow.Word(args[2]) != User ? $"ERR User '{NodeRow.Word(args[2])}' not found"
            : spec is null ? $"ERR Command '{NodeRow.Word(args[3])}' not found"
            : !spec.AcceptsCount(call.Count) ? Errors.WrongArity(spec.Name)
            : null;
        if (error is not null)
        {
            reply.Error(error);
            return;
        }

        reply.Ok();
    }
}
