using System.Globalization;
using ShardConsole.Shared.Startup;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>Shifts one node's system clock through libfaketime. Its monotonic clocks stay real.</summary>
internal sealed class FakeSystemClock
{
    private readonly string file;

    /// <summary>Takes effect at the node's next start.</summary>
    public FakeSystemClock(NodeProcess node)
    {
        file = node.Folder + ".faketime";
        Shift(0);
        node.Variables["LD_PRELOAD"] = Library ?? throw new InvalidOperationException("libfaketime is not installed.");
        node.Variables["FAKETIME_TIMESTAMP_FILE"] = file;
        node.Variables["FAKETIME_CACHE_DURATION"] = "1";
        node.Variables["FAKETIME_DONT_FAKE_MONOTONIC"] = "1";
        node.Variables["FAKETIME_FORCE_MONOTONIC_FIX"] = "0";
    }

    /// <summary>Path of Debian's libfaketime; null if it is not installed.</summary>
    public static string? Library => !HostSystem.IsLinux ? null
        : Directory.EnumerateDirectories("/usr/lib")
            .Select(d => Path.Combine(d, "faketime", "libfaketimeMT.so.1")).FirstOrDefault(File.Exists);

    /// <summary>Sets the offset from real time. The node picks it up within two seconds.</summary>
    public void Shift(int seconds)
    {
        File.WriteAllText(file + ".new", seconds.ToString("+0;-0", CultureInfo.InvariantCulture));
        File.Move(file + ".new", file, overwrite: true);
    }
}
