using System.Text;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>Makes the output UTF-8 on Windows, whose default code pages turn most characters of keys and names into "?".</summary>
internal sealed class Utf8Console : IDisposable
{
    private readonly Encoding previous = Console.OutputEncoding;

    private Utf8Console() => Set(Encoding.UTF8);

    public static Utf8Console? MaybeEnable() => OperatingSystem.IsWindows() ? new Utf8Console() : null;

    /// <summary>The code page belongs to the console, which outlives this process.</summary>
    public void Dispose() => Set(previous);

    private static void Set(Encoding encoding)
    {
        try
        {
            Console.OutputEncoding = encoding;
        }
        catch (IOException)
        {
            // A service has no console.
        }
    }
}
