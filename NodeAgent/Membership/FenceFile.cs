using System.Text;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Membership;

/// <summary>A file in a data folder that keeps nodes from starting on it.</summary>
internal static class FenceFile
{
    /// <summary>Writes the file durably. False if the folder cannot be written.</summary>
    public static bool TryWrite(string folder, string name, string text)
    {
        try
        {
            using var file = new FileStream(Path.Combine(folder, name), FileMode.Create, FileAccess.Write);
            file.Write(Encoding.UTF8.GetBytes(text + "\n"));
            file.Flush();
            PrivateFile.Sync(file);
            PrivateFile.SyncFolder(folder);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
