using System.Runtime.InteropServices;

namespace ShardConsole.NodeAgent.State.Tables.Collections;

/// <summary>The pages of one open collection. Changes stay here until they are flushed, so a command writes each page once.</summary>
internal sealed class PageBuffer
{
    private const int RetainedCapacity = 256;

    // An empty image marks a removed page.
    private Dictionary<ulong, PageImage> changed = [];
    private IPageSource? source;
    private ulong seed;

    /// <summary>Counts saves and allocated pages, so that the key's value changes whenever one of its pages does.</summary>
    public ulong Revision { get; private set; }

    /// <summary>The size of the collection's stored pages.</summary>
    public long Bytes { get; private set; }

    /// <param name="idSeed">Must be the same on every replica: the ids of new pages derive from it.</param>
    public void Open(IPageSource? pages, ulong idSeed, ulong revision, long bytes) =>
        (source, seed, Revision, Bytes) = (pages, idSeed, revision, bytes);

    /// <exception cref="InvalidDataException">The page is missing.</exception>
    public Page Read(ulong id) => changed.Count > 0 && changed.TryGetValue(id, out var image) ? image.View : new Page(Stored(id));

    /// <summary>The page as an image that may be changed in place.</summary>
    public PageImage Edit(ulong id) => changed.TryGetValue(id, out var image) ? image : changed[id] = PageImage.CopyOf(Stored(id));

    /// <summary>Takes ownership of the image.</summary>
    public void Write(ulong id, PageImage image)
    {
        ref var slot = ref CollectionsMarshal.GetValueRefOrAddDefault(changed, id, out _);
        slot.Release();
        slot = image;
    }

    public void Remove(ulong id) => Write(id, default);

    /// <summary>An unused id, for a page that the caller writes next.</summary>
    public ulong NewId()
    {
        while (true)
        {
            var state = seed + ++Revision;
            var id = TableHash.Next(ref state);
            if (!changed.ContainsKey(id) && (source is null || source.ReadPage(id).IsEmpty))
            {
                return id;
            }
        }
    }

    public void Flush(SegmentTable table)
    {
        foreach (var (id, image) in changed)
        {
            Bytes += image.Length - table.ReadPage(id).Length;
            table.WritePage(id, image.View.Bytes);
        }

        Revision++;
        Discard();
    }

    public void Close()
    {
        Discard();
        source = null;
    }

    private void Discard()
    {
        if (changed.Count == 0)
        {
            return;
        }

        foreach (var image in changed.Values)
        {
            image.Release();
        }

        changed = changed.Count > RetainedCapacity ? [] : changed;
        changed.Clear();
    }

    private ReadOnlySpan<byte> Stored(ulong id) => source!.ReadPage(id) is { IsEmpty: false } page
        ? page
        : throw new InvalidDataException($"Page {id:x16} of a collection is missing: this replica's copy of the segment is damaged.");
}
