using System.Text;
using ShardConsole.ControlPlane.Backup;
using ShardConsole.Shared.Backup;

namespace ShardConsole.Unit.ControlPlane.Backup;

public sealed class LibraryBackupTests
{
    [Fact]
    public async Task Libraries_are_taken_from_the_completed_part_only()
    {
        var file = await FakeShards.FileAsync(async writer =>
        {
            await WritePartAsync(writer, "old"u8.ToArray(), FrameKind.PartDiscarded);
            await WritePartAsync(writer, "new"u8.ToArray(), FrameKind.PartEnd);
        });

        var backup = await BackupFile.VerifyAsync(new MemoryStream(file), _ => { }, default);

        Assert.Equal(["new"], backup.Summary.Libraries.Select(Encoding.ASCII.GetString));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(BackupFormat.MaxLibraryBytes + 1)]
    public async Task A_library_of_an_invalid_size_is_refused(int bytes)
    {
        var file = await FakeShards.FileAsync(writer => WritePartAsync(writer, new byte[bytes], FrameKind.PartEnd));

        var error = await Assert.ThrowsAsync<BackupException>(() => BackupFile.VerifyAsync(new MemoryStream(file), _ => { }, default));

        Assert.Contains("invalid size", error.Message, StringComparison.Ordinal);
    }

    private static async Task WritePartAsync(FrameWriter writer, byte[] library, FrameKind end)
    {
        var part = new ShardPart("s-01", 1, [.. Enumerable.Range(0, FakeShards.SegmentCount)], 0);
        await writer.WriteJsonAsync(FrameKind.Part, part, default);
        await writer.WriteAsync(FrameKind.Library, library, default);
        await writer.WriteAsync(end, default, default);
    }
}
