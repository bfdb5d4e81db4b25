using System.Diagnostics;
using ShardConsole.Unit.Tidy;

namespace ShardConsole.Unit.ControlPlane.Dashboard;

/// <summary>Runs the tests of the console's pure JavaScript modules in <c>tests/Scripts</c> with Node.js.</summary>
public sealed class ScriptTests
{
    private static readonly string Folder = Path.Combine(Repository.Root, "tests", "Scripts");

    public static TheoryData<string> Files => [.. new DirectoryInfo(Folder).EnumerateFiles("*.test.mjs").Select(file => file.Name)];

    [Theory]
    [MemberData(nameof(Files))]
    public async Task The_script_passes(string file)
    {
        var node = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
            .Select(folder => Path.Combine(folder, OperatingSystem.IsWindows() ? "node.exe" : "node")).FirstOrDefault(File.Exists);
        Assert.SkipWhen(node is null, "node is not on the PATH; install Node.js 26 or later to run this test.");
        var cancellation = TestContext.Current.CancellationToken;
        var start = new ProcessStartInfo(node, [Path.Combine(Folder, file)])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        using var process = Process.Start(start)!;
        var output = await Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(cancellation), process.StandardError.ReadToEndAsync(cancellation));
        await process.WaitForExitAsync(cancellation);

        Assert.True(process.ExitCode == 0, string.Concat(output));
        Assert.Matches(@"\bpass [1-9]", output[0]);
    }
}
