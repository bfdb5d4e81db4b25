using ShardConsole.NodeAgent.Hosting.Inspection;
using ShardConsole.Shared.Security;

namespace ShardConsole.Unit.NodeAgent.Hosting.Inspection;

public sealed class InspectionCommandsTests
{
    [Theory]
    [InlineData("verify")]
    [InlineData("dump")]
    [InlineData("failpoints")]
    [InlineData("join-token")]
    public void Help_is_no_folder(string command)
    {
        var (output, errors) = (new StringWriter(), new StringWriter());

        Assert.Equal(0, InspectionCommands.TryRun([command, "--help"], output, errors));
        Assert.Contains($"  {command}", output.ToString(), StringComparison.Ordinal);
        Assert.Equal("", errors.ToString());
    }

    [Fact]
    public void A_join_token_is_made_with_the_key_in_a_file()
    {
        var path = Path.GetTempFileName();
        var (output, errors) = (new StringWriter(), new StringWriter());
        File.WriteAllText(path, "the key of this cluster\n");
        Assert.Equal(0, InspectionCommands.TryRun(["join-token", path], output, errors));
        File.Delete(path);
        Assert.Equal(2, InspectionCommands.TryRun(["join-token", path], output, errors));

        var token = JoinToken.Read(output.ToString().Trim())!;
        Assert.Equal(JoinToken.SecretOf("the key of this cluster"u8, token.Head), token.Secret);
        Assert.Contains(path, errors.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void What_asks_for_no_inspection_is_left_to_the_node() =>
        Assert.Null(InspectionCommands.TryRun(["--help"], TextWriter.Null, TextWriter.Null));
}
