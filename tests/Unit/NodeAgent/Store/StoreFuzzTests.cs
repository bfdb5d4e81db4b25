using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;
using ShardConsole.Simulation.Disk;
using static ShardConsole.Unit.NodeAgent.Store.StoreFolder;

namespace ShardConsole.Unit.NodeAgent.Store;

/// <summary>
/// Flips one bit, or cuts the file, at drawn places of the database and of SQLite's log of a node that was killed: it is detected, or it was harmless and everything reads as
/// it was written. Wrong data are never read, and what was committed last is missed like anything else.
/// </summary>
public sealed class StoreFuzzTests : IDisposable
{
    private const int Seed = 20_261;
    private static readonly SegmentId Segment = new(2);
    private readonly StoreFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(false, false, 150)]
    [InlineData(true, false, 150)]
    [InlineData(false, true, 20)]
    [InlineData(true, true, 40)]
    public void A_flipped_bit_or_a_cut_at_any_place_is_detected_or_harmless(bool inLog, bool cuts, int times)
    {
        using var original = Written();
        using var copy = original.Crash();
        var truth = Read(copy, out var untouched);
        Assert.False(untouched, truth);
        var bytes = inLog ? OpenFile.Read(original.Wal)[..original.WalEnd] : OpenFile.Read(original.Database);
        var random = new Random(Seed);
        var (detected, harmless) = (0, 0);
        for (var i = 0; i < times; i++)
        {
            var (at, bit) = (random.Next(bytes.Length), random.Next(8));
            using var damaged = original.Crash();
            var file = inLog ? damaged.Wal : damaged.Database;
            if (cuts)
            {
                File.WriteAllBytes(file, bytes[..at]);
            }
            else
            {
                var changed = (byte[])bytes.Clone();
                changed[at] ^= (byte)(1 << bit);
                File.WriteAllBytes(file, changed);
            }

            var read = Read(damaged, out var found);
            Assert.True(found || read == truth, $"{(cuts ? "Cut" : $"Bit {bit} flipped")} at {at} of {bytes.Length} ({Path.GetFileName(file)}), and nothing was detected: {read} instead of {truth}");
            (detected, harmless) = found ? (detected + 1, harmless) : (detected, harmless + 1);
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"seed {Seed}: {detected} detected, {harmless} harmless of {times} in {bytes.Length} bytes");
        Assert.True(detected > 0, "Nothing was detected: the places were not drawn where anything stands.");
    }

    /// <summary>
    /// A bit in the head of a page can hide whole rows, which then have nothing that could fail a checksum. Every such byte of every page of a store that was closed cleanly, so
    /// that no page is covered by SQLite's log.
    /// </summary>
    [Fact]
    [Trait("Tier", "Slow")]
    public void A_flipped_bit_in_the_head_of_any_page_is_detected_or_harmless()
    {
        using var original = Closed();
        using var copy = original.Crash();
        var truth = Read(copy, out var untouched);
        Assert.False(untouched, truth);
        var bytes = OpenFile.Read(original.Database);
        var random = new Random(Seed);
        var (pageBytes, detected) = (original.Options.PageSizeBytes, 0);
        for (var page = 0; page < bytes.Length; page += pageBytes)
        {
            // The first page begins with the file's own head. Byte 4 is the lower half of the number of rows: all its bits.
            var head = page == 0 ? 100 : page;
            foreach (var (at, bit) in Enumerable.Range(0, 12).Select(b => (At: head + b, Bit: random.Next(8))).Concat(Enumerable.Range(0, 8).Select(b => (At: head + 4, Bit: b))))
            {
                using var damaged = original.Crash();
                var changed = (byte[])bytes.Clone();
                changed[at] ^= (byte)(1 << bit);
                File.WriteAllBytes(damaged.Database, changed);
                var read = Read(damaged, out var found);
                Assert.True(found || read == truth, $"Bit {bit} flipped at byte {at - page} of page {(page / pageBytes) + 1}, and nothing was detected: {read} instead of {truth}");
                detected += found ? 1 : 0;
            }
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"{detected} detected in {bytes.Length / pageBytes} pages");
        Assert.True(detected > 0, "Nothing was detected.");
    }

    /// <summary>Several groups, one of which has nothing but a record; closed, so that all is in the database.</summary>
    private StoreFolder Closed()
    {
        using (var store = folder.Open())
        {
            Write(store, 0);
            MustCommit(store, b =>
            {
                b.SetHardState(new GroupId(7), new HardState(2, 3, 0));
                b.SetRecord(new GroupId(65_535), "genesis"u8.ToArray());
            });
        }

        return folder.Crash();
    }

    /// <summary>A folder as kill -9 leaves it: a part in the database, a part in SQLite's log.</summary>
    private StoreFolder Written()
    {
        var store = folder.Open();
        Write(store, 0);
        Assert.Equal(StoreResult.Success, store.CheckpointWal());
        Write(store, 8);
        return folder.Crash();
    }

    private void Write(NodeStore store, ulong from)
    {
        for (var i = from; i < from + 8; i++)
        {
            MustCommit(store, b =>
            {
                b.Append(Group, Entries(1 + (3 * i), 3, 1 + i, bytes: 300));
                b.SetHardState(Group, new HardState(1 + i, 1, 1));
            });
        }

        var writer = store.BeginCheckpoint(Group, Segment);
        MustCommit(store, b =>
        {
            b.SetSnapshot(Group, new SnapshotMark(5, 2, ConfigurationState.OfVoters([1])));
            b.SetRecord(Group, System.Text.Encoding.ASCII.GetBytes($"record {from}"));
            writer.Stage(b, Enumerable.Range(0, 9000).Select(n => (byte)(n + (int)from)).ToArray());
            writer.Finish(b, 5 + from, "state"u8.ToArray());
        });
    }

    /// <summary>Everything that is served from a folder, as text; or that a damage was found.</summary>
    private static string Read(StoreFolder from, out bool found)
    {
        var opening = NodeStore.Open(from.Options, () => 78);
        if (!opening.Succeeded)
        {
            found = true;
            return opening.Message;
        }

        using var store = opening.Store;
        var report = StoreVerifier.Verify(store);
        var damages = report.Damages.Concat(store.Groups.SelectMany(g => store.LoadGroup(g).Damages)).ToList();
        found = damages.Count > 0;
        return found ? damages[0].Message : $"{store.Identity.Node} {string.Join('\n', store.Groups.Select(g => Show(store, g)))}";
    }

    private static string Show(NodeStore store, GroupId group)
    {
        var image = store.LoadGroup(group);
        var chunks = new List<string>();
        foreach (var header in image.Checkpoints)
        {
            using var reader = store.ReadCheckpoint(header.Group, header.Segment);
            while (reader is not null && reader.ReadNext(out var chunk) == ChunkReadStatus.Chunk)
            {
                chunks.Add($"{header.Segment}@{header.AppliedIndex}:{Convert.ToHexString(System.Security.Cryptography.SHA256.HashData(chunk.Span))}");
            }
        }

        return $"{group} {StoreFolder.Show(image.Log)} {System.Text.Encoding.ASCII.GetString(image.Record.Span)} {string.Join(' ', chunks)}";
    }
}
