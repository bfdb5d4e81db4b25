namespace ShardConsole.Shared.Startup;

/// <summary>Reads a password or a key from a file of one line.</summary>
public static class SecretFile
{
    private const int MaxLength = 4096;

    /// <summary>The line without its byte order mark and the white space around it. The file may be a pipe.</summary>
    /// <param name="option">The flag or configuration key that named the file.</param>
    /// <exception cref="StartupException">The file is unreadable, empty or longer than one line.</exception>
    public static string Read(string option, string path)
    {
        try
        {
            using var reader = new StreamReader(path);
            var buffer = new char[MaxLength];
            var length = reader.ReadBlock(buffer);
            var secret = new string(buffer, 0, length).Trim();
            return secret.Length > 0 && length < MaxLength && !secret.Any(char.IsControl)
                ? secret
                : throw new StartupException($"{option} {path} must hold one line with the secret and nothing else.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new StartupException($"{option} {path} cannot be read ({e.Message}). Name a file that this user may read.");
        }
    }
}
