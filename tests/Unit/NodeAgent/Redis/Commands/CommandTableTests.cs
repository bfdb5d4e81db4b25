using System.Text;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands;

public sealed class CommandTableTests
{
    private static readonly string[] Wanted =
    [
        "ping", "echo", "hello", "auth", "select", "reset", "quit", "client", "command", "info", "config", "get", "set", "setnx", "setex", "psetex", "getset", "getdel", "getex",
        "mget", "mset", "msetnx", "append", "strlen", "getrange", "setrange", "incr", "decr", "incrby", "decrby", "incrbyfloat", "lcs", "del", "unlink", "exists", "type", "touch",
        "rename", "renamenx", "copy", "keys", "scan", "randomkey", "dbsize", "flushall", "flushdb", "function", "object", "memory", "expire", "pexpire", "expireat", "pexpireat",
        "getbit", "setbit", "bitcount", "bitpos", "bitop", "bitfield", "bitfield_ro", "ttl", "pttl", "expiretime", "pexpiretime", "persist", "cluster", "readonly", "readwrite", "asking", "wait",
    ];

    [Fact]
    public void Every_command_is_found_in_any_case()
    {
        Assert.All(CommandTable.Default.All, c => Assert.Same(c, CommandTable.Default.Find(Encoding.ASCII.GetBytes(c.Name.ToUpperInvariant()))));
        Assert.All(Wanted, name => Assert.NotNull(CommandTable.Default.Find(Encoding.ASCII.GetBytes(name))));
    }

    [Theory]
    [InlineData("")]
    [InlineData("ge")]
    [InlineData("gets")]
    [InlineData("incrbyfloaz")]
    [InlineData("a-name-that-is-longer-than-any-command-is")]
    public void What_is_no_command_is_not_found(string name) => Assert.Null(CommandTable.Default.Find(Encoding.ASCII.GetBytes(name)));

    [Fact]
    public void A_row_is_a_read_or_a_write_or_the_nodes_and_says_so()
    {
        foreach (var spec in CommandTable.Default.All.SelectMany(c => c.Subcommands.Append(c)))
        {
            var kinds = new object?[] { spec.Read, spec.Write, spec.Node, spec is { Read: null, Write: null } ? spec.Late : null }.Count(k => k is not null);
            Assert.True(kinds == 1 || (kinds == 0 && spec.Subcommands.Count > 0), spec.Name);
            Assert.True(spec.Read is null || (spec.Has(CommandFlags.ReadOnly) && (spec.FirstKey > 0 || spec.MovableKeys is not null)), spec.Name);
            Assert.True(spec.Write is null || (spec.Has(CommandFlags.Write) && (spec.FirstKey > 0 || spec.MovableKeys is not null)), spec.Name);
            Assert.False(spec.Has(CommandFlags.Write | CommandFlags.ReadOnly), spec.Name);
            Assert.True(spec.Prepare is null || spec.Write is not null, spec.Name);
        }
    }

    /// <summary>redis-cli shows the arguments while somebody types: as many as the command asks for.</summary>
    [Fact]
    public void The_documented_arguments_of_every_command_are_as_many_as_it_takes()
    {
        var wrong = CommandTable.Default.All.SelectMany(c => c.Subcommands.Append(c)).Where(c => c.Subcommands.Count == 0).Where(spec =>
        {
            var arguments = CommandArguments.Of(spec);
            var least = 1 + spec.Name.Count(c => c == '|') + arguments.Sum(LeastWords);
            return Math.Abs(spec.Arity) != least || spec.Arity < 0 != arguments.Any(IsVariable);
        });

        // QUIT ignores whatever comes behind it, and nobody is told so.
        Assert.Equal(["quit takes -1"], wrong.Select(w => $"{w.Name} takes {w.Arity}"));
    }

    private static bool IsVariable(ArgumentSyntax argument) => argument.IsOptional || argument.IsMultiple || argument.Parts.Any(IsVariable);

    private static int LeastWords(ArgumentSyntax argument) => argument.IsOptional ? 0 : (argument.Token is null ? 0 : 1) + argument.Type switch
    {
        "pure-token" => 0,
        "oneof" => argument.Parts.Min(LeastWords),
        "block" => argument.Parts.Sum(LeastWords),
        _ => 1,
    };

    [Fact]
    public void An_encoded_command_is_decoded_as_it_was()
    {
        var words = new[] { "SET", "", new string('k', 200), new string('v', 70_000) }.Select(Encoding.ASCII.GetBytes).ToList();
        var encoder = new CommandEncoder();
        words.ForEach(w => encoder.Add(w));
        var bytes = encoder.ToArray();
        var slices = new ArgSlice[CommandEncoder.CountOf(bytes)];
        var args = CommandEncoder.Decode(bytes, slices);

        Assert.Equal(words.Count, args.Count);
        for (var i = 0; i < words.Count; i++)
        {
            Assert.True(args[i].SequenceEqual(words[i]));
        }

        Assert.Equal(bytes, CommandEncoder.Encode(args));
    }

    [Fact]
    public void A_command_of_an_unknown_format_is_not_guessed_at() =>
        Assert.Throws<InvalidDataException>(() => CommandEncoder.CountOf([2, 1, 1, (byte)'x']));
}
