using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli;

/// <summary>Opens the files that commands are given, and prints what their readers have to say.</summary>
internal static class UserFile
{
    /// <exception cref="StartupException">It cannot be opened.</exception>
    public static FileStream Open(string path)
    {
        try
        {
            return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, 1 << 16);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new StartupException(
                Directory.Exists(path) ? $"{path} is a folder; name a file."
                : e is FileNotFoundException or DirectoryNotFoundException or ArgumentException ? $"There is no file {path}."
                : $"{path} cannot be read: {e.Message}");
        }
    }

    /// <summary>Runs a reader, and puts the file's name in front of its error.</summary>
    public static T Read<T>(string path, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (InputException e)
        {
            throw new StartupException(e.In(path));
        }
    }

    public static void Warn(TextWriter error, string path, IEnumerable<string> warnings)
    {
        foreach (var warning in warnings)
        {
            error.WriteLine($"{path}: warning: {warning}");
        }
    }
}
