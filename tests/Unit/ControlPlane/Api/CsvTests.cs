using System.Text.Json;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>Lists of REST as files for spreadsheets.</summary>
public sealed class CsvTests(ApiServer server) : IClassFixture<ApiServer>
{
    private static readonly JsonSerializerOptions Json = MakeJson();

    [Fact]
    public void Columns_follow_from_the_type_and_what_no_cell_can_hold_is_left_out()
    {
        var row = new Row("a, \"b\"", -1.5, double.NaN, new ShardId(7), null, new Inner(true, [3, 4]), [1.5], ["x", "y"], [new Inner(false, [])]);

        var text = CsvTable.Write(typeof(Row), new[] { row }, Json);

        Assert.Equal("name,load,peak,shard,at,inner.on,inner.segments,words\n\"a, \"\"b\"\"\",-1.5,,s-07,,true,3 4,x y\n", text);
        Assert.Equal("name,load,peak,shard,at,inner.on,inner.segments,words\n", CsvTable.Write(typeof(Row), Array.Empty<Row>(), Json));
    }

    [Theory]
    [InlineData("=1+1", "'=1+1")]
    [InlineData("@cmd", "'@cmd")]
    [InlineData("plain", "plain")]
    public void A_spreadsheet_finds_no_formula_in_a_text(string text, string cell) => Assert.Equal(cell, CsvCell.Quoted(text));

    [Fact]
    public async Task A_list_is_answered_whole_where_no_limit_is_named()
    {
        var whole = await server.SendTextAsync("/api/v1/segments?format=csv");
        var some = await server.SendTextAsync("/api/v1/segments?format=csv&limit=3");
        var nodes = await server.SendTextAsync("/api/v1/nodes?format=csv");
        var refused = await server.SendAsync("GET", "/api/v1/segments?format=csv&shard=odd", Roles.Viewer);

        Assert.Equal(("text/csv", 65, 4), (whole.MediaType, whole.Text.Count(c => c == '\n'), some.Text.Count(c => c == '\n')));
        Assert.StartsWith("id,firstSlot,", whole.Text, StringComparison.Ordinal);
        Assert.StartsWith("id,name,zone,state,capacity.cpuMillicores,", nodes.Text, StringComparison.Ordinal);
        Assert.Equal((400, "shard"), (refused.Status, Assert.Single(refused.Fields)));
    }

    private static JsonSerializerOptions MakeJson()
    {
        var options = new JsonSerializerOptions(JsonSerializerDefaults.Web);
        ApiJson.Configure(options);
        options.MakeReadOnly(populateMissingResolver: true);
        return options;
    }

    private sealed record Inner(bool On, IReadOnlyList<int> Segments);

    private sealed record Row(
        string Name, double Load, double Peak, ShardId Shard, DateTimeOffset? At, Inner Inner, IReadOnlyList<double> Series, IReadOnlyList<string> Words, IReadOnlyList<Inner> Inners);
}
