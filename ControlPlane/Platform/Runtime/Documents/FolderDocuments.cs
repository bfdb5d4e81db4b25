using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Platform.Runtime.Documents;

/// <summary>Documents as files of a folder. Each is written beside the old file and renamed over it.</summary>
internal sealed class FolderDocuments(string path) : IDocumentStore
{
    private const int BufferBytes = 1 << 16;

    public string Describe(string name) => Path.Combine(path, name);

    public Stream? OpenRead(string name) => File.Exists(Describe(name))
        ? new FileStream(Describe(name), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, BufferBytes) : null;

    public IDocumentDraft Create(string name)
    {
        if (name.Contains('/', StringComparison.Ordinal))
        {
            PrivateFolder.Create(Path.GetDirectoryName(Describe(name))!);
        }

        return new Draft(Describe(name));
    }

    public void Delete(string name)
    {
        if (File.Exists(Describe(name)))
        {
            File.Delete(Describe(name));
        }
    }

    public IReadOnlyList<string> List(string folder) => !Directory.Exists(Describe(folder)) ? [] :
    [
        .. Directory.GetFiles(Describe(folder)).Select(file => $"{folder}/{Path.GetFileName(file)}".TrimStart('/'))
            .Where(name => !name.EndsWith(DocumentText.DraftSuffix, StringComparison.Ordinal)).Order(StringComparer.Ordinal),
    ];

    private sealed class Draft(string path) : IDocumentDraft
    {
        private readonly FileStream file =
            new(path + DocumentText.DraftSuffix, FileMode.Create, FileAccess.Write, FileShare.None, BufferBytes);

        public Stream Content => file;

        public void Commit()
        {
            file.Flush();
            PrivateFile.Sync(file);
            file.Dispose();
            try
            {
                File.Move(file.Name, path, overwrite: true);
            }
            catch (UnauthorizedAccessException) when (OperatingSystem.IsWindows() && File.Exists(path))
            {
                // Windows cannot rename over a file that is being read, by a backup for example. Replace can, in two steps.
                File.Replace(file.Name, path, destinationBackupFileName: null);
            }

            PrivateFile.SyncFolder(Path.GetDirectoryName(Path.GetFullPath(path))!);
        }

        public void Dispose()
        {
            try
            {
                file.Dispose();
            }
            finally
            {
                File.Delete(file.Name);
            }
        }
    }
}
