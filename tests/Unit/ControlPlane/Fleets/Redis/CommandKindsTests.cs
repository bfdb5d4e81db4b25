using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class CommandKindsTests
{
    [Theory]
    [InlineData("BITROAROP AND KEY A B")]
    [InlineData("BLESS SET KEY NO-EVICT")]
    [InlineData("BLESS SCAN 0")]
    [InlineData("HIMPORT SET KEY FIELDS VALUE")]
    [InlineData("HIMPORT PREPARE FIELDS A B")]
    [InlineData("BACKUP START")]
    [InlineData("EXEC IFEQ A VALUE")]
    [InlineData("XREADGROUP GROUP STREAMS ANN STREAMS KEY >")]
    [InlineData("XREADGROUP GROUP")]
    public void A_subcommand_or_an_option_is_no_key(string request)
    {
        List<string> words = [.. request.Split(' ')];

        Assert.Equal(words.IndexOf("KEY"), CommandKinds.KeyPosition(words));
    }

    [Theory]
    [InlineData("backup|start", true)]
    [InlineData("himport|prepare", true)]
    [InlineData("himport|set", false)]
    public void Subcommands_of_one_command_may_differ_in_having_keys(string command, bool isKeyless) =>
        Assert.Equal(isKeyless, CommandKinds.IsKeyless(command));
}
