using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using ShardConsole.ControlPlane.Backup;
using ShardConsole.Shared.Backup;

namespace ShardConsole.Unit.ControlPlane.Backup;

public sealed class BackupFormatTests
{
    private static readonly int[] AllSegments = [.. Enumerable.Range(0, FakeShards.SegmentCount)];

    [Fact]
    public async Task A_file_of_format_1_stays_readable_and_exports_these_commands()
    {
        var file = await SmallBackupAsync();
        var backup = await VerifyAsync(file);
        var output = new MemoryStream();
        await foreach (var batch in backup.ReadKeysAsync(default))
        {
            _ = RespExport.Write(output, batch);
        }

        // The last checksum covers every frame. If it changes, so has the format, and old backups need a reader.
        const string Checksum = "c0880210988344eccb3d2784c0c308e0b1c0d05763a360eeb1380d6e36e5da95";
        Assert.Equal(Checksum, Convert.ToHexStringLower(file.AsSpan(file.Length - 32)));
        Assert.Equal((2, 1), (backup.Summary.Keys, backup.Summary.ExpiringKeys));
        Assert.Equal(
            "*3\r\n$3\r\nSET\r\n$0\r\n\r\n$3\r\n\r\n\0\r\n*5\r\n$3\r\nSET\r\n$1\r\na\r\n$0\r\n\r\n$4\r\nPXAT\r\n$13\r\n1900000000123\r\n",
            Encoding.Latin1.GetString(output.ToArray()));
    }

    [Fact]
    public async Task Every_truncation_and_every_changed_byte_is_refused()
    {
        var file = await SmallBackupAsync();
        for (var i = 0; i < file.Length; i++)
        {
            var damaged = file.ToArray();
            damaged[i] ^= (byte)(1 << (i % 8));
            _ = await RefusalAsync(damaged);
            Assert.Matches(i < 8 ? "empty|not a ShardConsole backup" : "truncated", await RefusalAsync(file[..i]));
        }

        Assert.Contains("data follow its end", await RefusalAsync([.. file, .. file]));
    }

    [Fact]
    public async Task A_missing_or_repeated_frame_is_refused()
    {
        var file = await SmallBackupAsync();
        for (int start = 12, end; start < file.Length; start = end)
        {
            end = start + 9 + BinaryPrimitives.ReadInt32LittleEndian(file.AsSpan(start + 1)) + 32;
            Assert.Matches("damaged|truncated", await RefusalAsync([.. file[..start], .. file[end..]]));
            Assert.Contains("damaged", await RefusalAsync([.. file[..end], .. file[start..]]));
        }
    }

    [Fact]
    public async Task Intact_frames_that_do_not_add_up_to_one_copy_of_each_segment_are_refused()
    {
        var key = Record(BackupValueType.String);

        Assert.Contains("segments are missing", await RefusalAsync(w => PartAsync(w, AllSegments[1..], 0, [])));
        Assert.Contains("1 keys instead of 2", await RefusalAsync(w => PartAsync(w, AllSegments, 2, key)));
        Assert.Contains("wrong part", await RefusalAsync(w => PartAsync(w, [0], 1, key)));
        Assert.Contains("impossible length", await RefusalAsync(w => PartAsync(w, AllSegments, 1, key[..^1])));
        Assert.Contains("repeated", await RefusalAsync(async w =>
        {
            await PartAsync(w, AllSegments, 0, []);
            await PartAsync(w, [7], 0, []);
        }));
    }

    [Fact]
    public async Task What_a_later_version_may_add_is_refused_with_the_remedy()
    {
        var newer = await SmallBackupAsync();
        newer[8] = 2;

        Assert.EndsWith("format 2; this version reads 1. Upgrade shardconsole.", await RefusalAsync(newer));
        Assert.Contains("type 9, unknown", await RefusalAsync(w => PartAsync(w, AllSegments, 1, Record((BackupValueType)9))));
    }

    [Theory]
    [InlineData("../outside")]
    [InlineData("keys/../../outside")]
    [InlineData("/outside")]
    [InlineData("control-plane.db")]
    public async Task A_file_name_that_leaves_the_folder_or_repeats_is_refused(string name) =>
        Assert.Contains("invalid name", await RefusalAsync(w => w.WriteJsonAsync(FrameKind.File, new StateFile(name, 0), default)));

    private static byte[] Record(BackupValueType type)
    {
        var record = new ArrayBufferWriter<byte>();
        KeyRecords.Write(record, type, "a"u8, [], 1_900_000_000_123);
        return record.WrittenSpan.ToArray();
    }

    private static Task<byte[]> SmallBackupAsync()
    {
        var first = new ArrayBufferWriter<byte>();
        KeyRecords.Write(first, BackupValueType.String, [], "\r\n\0"u8, 0);
        return FakeShards.FileAsync(w => PartAsync(w, AllSegments, 2, [.. first.WrittenSpan, .. Record(BackupValueType.String)]));
    }

    private static async Task PartAsync(FrameWriter writer, int[] segments, long keys, byte[] records)
    {
        await writer.WriteJsonAsync(FrameKind.Part, new ShardPart("s-01", 1, segments, keys), default);
        await writer.WriteAsync(FrameKind.Keys, records, default);
        await writer.WriteAsync(FrameKind.PartEnd, default, default);
    }

    private static Task<BackupFile> VerifyAsync(byte[] file) => BackupFile.VerifyAsync(new MemoryStream(file), _ => { }, default);

    private static async Task<string> RefusalAsync(byte[] file) =>
        (await Assert.ThrowsAsync<BackupException>(() => VerifyAsync(file))).Message;

    private static async Task<string> RefusalAsync(Func<FrameWriter, Task> parts) => await RefusalAsync(await FakeShards.FileAsync(parts));
}
