using System.Text;

namespace ShardConsole.ControlPlane.Platform.Runtime.Documents;

/// <summary>
/// State that is stored whole under a name: files of the data folder, or rows in PostgreSQL. A name has one writer at a time.
/// Failures are <see cref="IOException"/> or <see cref="System.Data.Common.DbException"/>.
/// </summary>
internal interface IDocumentStore
{
    /// <summary>Where a document is stored, for messages.</summary>
    string Describe(string name);

    /// <summary>A seekable stream, or null if there is no such document.</summary>
    Stream? OpenRead(string name);

    /// <summary>Starts a new version of a document. Readers see the previous one until the draft is committed.</summary>
    IDocumentDraft Create(string name);

    /// <summary>Does nothing if there is no such document.</summary>
    void Delete(string name);

    /// <summary>The names of the form "folder/name" in ordinal order. An empty folder lists the names without a slash.</summary>
    IReadOnlyList<string> List(string folder);
}

/// <summary>A document that is being written. Disposing it without a commit discards it.</summary>
internal interface IDocumentDraft : IDisposable
{
    Stream Content { get; }

    /// <summary>Replaces the document atomically.</summary>
    void Commit();
}

/// <summary>Small documents as text.</summary>
internal static class DocumentText
{
    /// <summary>Ends the name of a draft, which a crash can leave behind.</summary>
    public const string DraftSuffix = ".new";

    public static string? ReadText(this IDocumentStore documents, string name)
    {
        using var reader = documents.OpenRead(name) is { } stream ? new StreamReader(stream) : null;
        return reader?.ReadToEnd();
    }

    public static void WriteText(this IDocumentStore documents, string name, string text)
    {
        using var draft = documents.Create(name);
        draft.Content.Write(Encoding.UTF8.GetBytes(text));
        draft.Commit();
    }
}
