using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.Unit.ControlPlane.Platform.Tables;

public sealed class CsvSplitterTests
{
    [Theory]
    [InlineData("6B80FF")]
    [InlineData("FFFE6B00")]
    [InlineData("EFBBBF6B")]
    public void A_binary_key_keeps_its_bytes_in_a_record_with_quotes(string hex)
    {
        var key = RawText.Decode(Convert.FromHexString(hex));

        var fields = new CsvSplitter(',', trim: true).Split($"{key},\"{key}\"");

        Assert.Equal([hex, hex], fields!.Select(field => Convert.ToHexString(RawText.Encode(field))));
    }

    [Theory]
    [InlineData("a,\"b")]
    [InlineData("a\"b,\"c")]
    [InlineData("\"a\"\"")]
    public void A_record_with_an_open_quote_has_no_fields(string record) => Assert.Null(new CsvSplitter(',', trim: true).Split(record));
}
