namespace ShardConsole.EndToEnd.Install;

/// <summary>The checkout that the tests were built from, and the SDK that runs them.</summary>
internal static class Checkout
{
    /// <summary>The tests run in artifacts/bin/EndToEnd/&lt;configuration&gt;.</summary>
    public static string Root { get; } = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "..", "..", "..", ".."));

    public static string Dotnet { get; } = Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet";

    /// <summary>Skips the analyzers, which released commits run in every build, and reuses the checkout's compiler server.</summary>
    public static string[] QuickBuild { get; } = ["-nodeReuse:false", "-p:RunAnalyzers=false"];

    public static bool HasGit => RunningProgram.IsOnPath("git") && Path.Exists(Path.Combine(Root, ".git"));

    public static string Read(string path) => File.ReadAllText(Path.Combine(Root, path));
}
