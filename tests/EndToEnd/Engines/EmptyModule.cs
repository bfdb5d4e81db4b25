using System.Diagnostics;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>A server module that only registers its name, and so declares no support for atomic migration.</summary>
internal static class EmptyModule
{
    private const string Source = """
        int ValkeyModule_OnLoad(void *context, void **arguments, int count) {
            int (*find)(const char *, void *) = *(int (**)(const char *, void *))context;
            void (*declare)(void *, const char *, int, int);
            find("ValkeyModule_SetModuleAttribs", &declare);
            declare(context, "empty", 1, 1);
            return 0;
        }
        """;

    /// <summary>Returns the library's path. Skips the test without gcc.</summary>
    public static async Task<string> BuildAsync(string folder)
    {
        Assert.SkipUnless(File.Exists("/usr/bin/gcc"), "This test needs gcc.");
        var (source, library) = (Path.Combine(folder, "empty.c"), Path.Combine(folder, "empty.so"));
        await File.WriteAllTextAsync(source, Source);
        using var compiler = Process.Start("/usr/bin/gcc", ["-shared", "-fPIC", "-o", library, source]);
        await compiler.WaitForExitAsync();
        Assert.Equal(0, compiler.ExitCode);
        return library;
    }
}
