using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace ShardConsole.Shared.Startup;

/// <summary>Data folders hold keys, values and password hashes, so other users must not enter them, whatever the umask.</summary>
public static class PrivateFolder
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const UnixFileMode Everyone = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>
    /// Creates a folder and its missing parents with mode 0700. An existing folder that is open to all users gets that mode too.
    /// One that is open only to its group keeps its mode, since a backup job or Kubernetes' fsGroup may rely on it.
    /// </summary>
    /// <exception cref="StartupException">The folder is open to all users, and cannot be closed.</exception>
    public static void Create(string path)
    {
        var folder = new DirectoryInfo(path);
        if (OperatingSystem.IsWindows())
        {
            CreateOnWindows(folder);
            return;
        }

        if (folder.Exists)
        {
            Close(folder);
            return;
        }

        // The framework applies the mode to the last folder only, but data/demo must not leave an open data/ behind.
        if (folder.Parent is { Exists: false } parent)
        {
            Create(parent.FullName);
        }

        Directory.CreateDirectory(folder.FullName, OwnerOnly);
    }

    // A folder outside the user's profile would inherit read access for all users.
    [SupportedOSPlatform("windows")]
    private static void CreateOnWindows(DirectoryInfo folder)
    {
        using var self = WindowsIdentity.GetCurrent();
        var access = new DirectorySecurity();
        access.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        foreach (var account in new[] { self.User!, new(WellKnownSidType.LocalSystemSid, null) })
        {
            access.AddAccessRule(new FileSystemAccessRule(
                account, FileSystemRights.FullControl, InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit,
                PropagationFlags.None, AccessControlType.Allow));
        }

        // It leaves an existing folder as it is.
        folder.Create(access);
    }

    [UnsupportedOSPlatform("windows")]
    private static void Close(DirectoryInfo folder)
    {
        // By path, so that a symbolic link is followed.
        var mode = File.GetUnixFileMode(folder.FullName);
        if ((mode & Everyone) == 0)
        {
            return;
        }

        var problem = $"The data folder {folder.FullName} is open to all users (mode {Convert.ToString((int)mode, 8)})";
        if (mode.HasFlag(UnixFileMode.StickyBit))
        {
            // Closing /tmp would break the machine.
            throw new StartupException($"{problem}, and is meant to be shared. Name a folder inside it with --data.");
        }

        try
        {
            File.SetUnixFileMode(folder.FullName, OwnerOnly);
        }
        catch (Exception e) when (e is UnauthorizedAccessException or IOException)
        {
            throw new StartupException(
                $"{problem}, and this user cannot change that. Make this user its owner, or name a folder inside it with --data.", e);
        }
    }
}
