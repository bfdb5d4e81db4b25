using System.Data.Common;
using System.Security.Cryptography;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Platform.Runtime.Documents;

namespace ShardConsole.ControlPlane.Platform.Data.Postgres;

/// <summary>
/// Documents as rows. The parts of a large one are written under a draft name, each in its own transaction, and then renamed together,
/// so a slow upload holds no connection and no lock.
/// </summary>
/// <param name="open">Makes a context for one operation.</param>
internal sealed class PostgresDocuments(Func<PostgresDb> open, string databaseName) : IDocumentStore
{
    /// <summary>Persisted.</summary>
    public const int PartBytes = 4 << 20;

    /// <summary>Adds a new document within the caller's transaction.</summary>
    public static void Insert(PostgresDb db, string name, Stream content, CancellationToken cancellation)
    {
        var (part, version) = (new byte[Math.Min(PartBytes, content.Length)], NewVersion());
        for (var number = 0; number == 0 || content.Position < content.Length; number++)
        {
            cancellation.ThrowIfCancellationRequested();
            InsertPart(db, name, number, version, part[..content.ReadAtLeast(part, part.Length, throwOnEndOfStream: false)]);
        }
    }

    public string Describe(string name) => $"{name} in {databaseName}";

    public Stream? OpenRead(string name)
    {
        using var db = open();
        var first = db.Documents.AsNoTracking().Where(p => p.Name == name && p.Number == 0)
            .Select(p => new { Part = p, Length = db.Documents.Where(all => all.Name == name).Sum(all => (long)all.Data.Length) })
            .SingleOrDefault();
        return first is null ? null : new PartReader(this, first.Part, first.Length);
    }

    public IDocumentDraft Create(string name) => new PartWriter(open, name);

    public void Delete(string name)
    {
        using var db = open();
        db.Documents.Where(p => p.Name == name || p.Name == name + DocumentText.DraftSuffix).ExecuteDelete();
    }

    public IReadOnlyList<string> List(string folder)
    {
        using var db = open();
        var names = db.Documents.Where(p => p.Number == 0 && !p.Name.EndsWith(DocumentText.DraftSuffix)).Select(p => p.Name).ToList();
        return [.. names.Where(name => name[..Math.Max(0, name.LastIndexOf('/'))] == folder).Order(StringComparer.Ordinal)];
    }

    private static long NewVersion() => BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));

    private static void InsertPart(PostgresDb db, string name, int number, long version, byte[] data) => db.Database.ExecuteSql(
        $"""INSERT INTO documents ("Name", "Number", "Version", "Data") VALUES ({name}, {number}, {version}, {data})""");

    private DocumentPartRow ReadPart(string name, long version, int number)
    {
        using var db = open();
        return db.Documents.AsNoTracking().SingleOrDefault(p => p.Name == name && p.Number == number && p.Version == version)
            ?? throw new IOException($"{Describe(name)} was replaced or deleted while it was read.");
    }

    private sealed class PartReader(PostgresDocuments documents, DocumentPartRow part, long length) : Stream
    {
        public override bool CanRead => true;

        public override bool CanSeek => true;

        public override bool CanWrite => false;

        public override long Length => length;

        public override long Position { get; set; }

        public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

        public override int Read(Span<byte> buffer)
        {
            if (Position >= length)
            {
                return 0;
            }

            var (number, start) = Math.DivRem(Position, PartBytes);
            part = part.Number == number ? part : documents.ReadPart(part.Name, part.Version, (int)number);
            var read = (int)Math.Min(buffer.Length, part.Data.Length - start);
            part.Data.AsSpan((int)start, read).CopyTo(buffer);
            Position += read;
            return read;
        }

        public override long Seek(long offset, SeekOrigin origin) =>
            Position = offset + (origin == SeekOrigin.Begin ? 0 : origin == SeekOrigin.Current ? Position : length);

        public override void Flush()
        {
        }

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
    }

    private sealed class PartWriter(Func<PostgresDb> open, string name) : Stream, IDocumentDraft
    {
        private readonly long version = NewVersion();
        private readonly string draft = name + DocumentText.DraftSuffix;
        private readonly MemoryStream pending = new();
        private int stored;

        public Stream Content => this;

        public override bool CanRead => false;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => ((long)stored * PartBytes) + pending.Length;

        public override long Position { get => Length; set => throw new NotSupportedException(); }

        public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            while (buffer.Length > PartBytes - pending.Length)
            {
                var room = PartBytes - (int)pending.Length;
                pending.Write(buffer[..room]);
                buffer = buffer[room..];
                using var db = open();
                if (stored == 0)
                {
                    db.Documents.Where(p => p.Name == draft).ExecuteDelete();
                }

                InsertPart(db, draft, stored, version, pending.ToArray());
                stored++;
                pending.SetLength(0);
            }

            pending.Write(buffer);
        }

        public void Commit()
        {
            using var db = open();
            using var transaction = db.Database.BeginTransaction();
            db.Documents.Where(p => p.Name == name).ExecuteDelete();
            if (stored > 0 && stored != db.Database.ExecuteSql(
                $"""UPDATE documents SET "Name" = {name} WHERE "Name" = {draft} AND "Version" = {version}"""))
            {
                throw new IOException($"{name} was not stored, because another writer replaced its draft.");
            }

            InsertPart(db, name, stored, version, pending.ToArray());
            transaction.Commit();
            stored = 0;
        }

        public override void Flush()
        {
        }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            try
            {
                using var db = disposing && stored > 0 ? open() : null;
                db?.Documents.Where(p => p.Name == draft && p.Version == version).ExecuteDelete();
            }
            catch (DbException)
            {
                // The write has already failed for this reason. The next start removes the draft.
            }

            base.Dispose(disposing);
        }
    }
}
