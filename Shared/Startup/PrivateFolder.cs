namespace ShardConsole.Shared.Startup;

/// <summary>Data folders hold keys, values and password hashes, so only their owner may enter them, whatever the umask.</summary>
public static class PrivateFolder
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>
    /// Creates a folder and its missing parents with mode 0700. An empty folder counts as new; one that is in use keeps its mode.
    /// </summary>
    public static void Create(string path)
    {
        var folder = new DirectoryInfo(path);
        if (OperatingSystem.IsWindows())
        {
            folder.Create();
        }
        else if (!folder.Exists)
        {
            // The framework applies the mode to the last folder only, but data/demo must not leave an open data/ behind.
            if (folder.Parent is { Exists: false } parent)
            {
                Create(parent.FullName);
            }

            Directory.CreateDirectory(folder.FullName, OwnerOnly);
        }
        else if (!folder.EnumerateFileSystemInfos().Any())
        {
            try
            {
                folder.UnixFileMode = OwnerOnly;
            }
            catch (Exception e) when (e is UnauthorizedAccessException or IOException)
            {
                // A mounted volume can belong to another user, who decides on its mode.
            }
        }
    }
}
