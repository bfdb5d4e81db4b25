using System.Runtime.InteropServices;
using System.Text;

namespace ShardConsole.Shared.Startup;

/// <summary>Creates files that only their owner can read, and makes files and folders durable.</summary>
public static partial class PrivateFile
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const int InvalidArgument = 22;

    /// <summary>Unbuffered, so that a write reports a full disk. Fails if the file exists.</summary>
    public static FileStream Create(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = OwnerOnly;
        }

        return new FileStream(path, options);
    }

    /// <summary>Writes a file durably. A kill or a power failure leaves the old text or the new one. One writer at a time.</summary>
    /// <exception cref="IOException">The text may not be on disk.</exception>
    public static void Replace(string path, string text)
    {
        var draft = path + ".new";
        File.Delete(draft);
        using (var file = Create(draft))
        {
            file.Write(Encoding.UTF8.GetBytes(text));
            Sync(file);
        }

        File.Move(draft, path, overwrite: true);
        SyncFolder(Path.GetDirectoryName(Path.GetFullPath(path))!);
    }

    /// <exception cref="IOException">The data may not be on disk.</exception>
    public static void Sync(FileStream file)
    {
        // Flush ignores errors of fsync on Linux, and the kernel reports each only once. On macOS, Flush also empties the drive's cache.
        if (!OperatingSystem.IsWindows() && Fsync((int)file.SafeFileHandle.DangerousGetHandle()) != 0)
        {
            throw SyncFailed(file.Name);
        }

        file.Flush(flushToDisk: true);
    }

    /// <summary>Makes the names in a folder durable.</summary>
    /// <exception cref="IOException">They may not be on disk.</exception>
    public static void SyncFolder(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        var descriptor = Open(path, 0);
        if (descriptor < 0)
        {
            throw SyncFailed(path);
        }

        // Some network file systems cannot sync a folder.
        var failure = Fsync(descriptor) != 0 && Marshal.GetLastPInvokeError() != InvalidArgument ? SyncFailed(path) : null;
        _ = Close(descriptor);
        if (failure is not null)
        {
            throw failure;
        }
    }

    private static IOException SyncFailed(string path) => new($"fsync of {path} failed: {Marshal.GetLastPInvokeErrorMessage()}.");

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Fsync(int descriptor);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);
}
