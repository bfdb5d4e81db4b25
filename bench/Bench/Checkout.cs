using System.CommandLine;
using System.Text.RegularExpressions;

namespace ShardConsole.Bench;

/// <summary>A built copy of the repository. Its control plane is measured with the policy that its own manual recommends.</summary>
internal sealed partial record Checkout(string Root)
{
    /// <summary>The one in which the benchmarks were built.</summary>
    public static Checkout Own { get; } = new(Path.GetFullPath("../../../..", AppContext.BaseDirectory));

    /// <summary>The assembly, in the same build configuration as the benchmarks.</summary>
    public string ControlPlane => Path.Combine(Root, Path.GetRelativePath(Own.Root, Peer.Product("ControlPlane").First()));

    public static Option<string> Option()
    {
        var option = Given.Text("--checkout", Own.Root, "The built checkout whose control plane and manual are used");
        option.Validators.Add(given =>
        {
            var program = new Checkout(given.GetValueOrDefault<string>()).ControlPlane;
            if (!File.Exists(program))
            {
                given.AddError($"There is no {program}; build it, or name another --checkout.");
            }
        });
        return option;
    }

    public Task ApplyPolicyAsync(ConsoleClient console) =>
        console.PostAsync("/api/v1/configuration/apply", new { file = ReadPolicy(), reason = "the manual's policy" });

    private string ReadPolicy()
    {
        var manual = Path.Combine(Root, "docs");
        var blocks = Directory.EnumerateFiles(manual, "*.md", SearchOption.AllDirectories)
            .SelectMany(page => PolicyBlock().Matches(File.ReadAllText(page))).ToList();
        if (blocks.Count != 1)
        {
            throw new InvalidOperationException($"{manual} has {blocks.Count} YAML blocks that begin with \"policies:\"; expected one.");
        }

        return blocks[0].Groups[1].Value;
    }

    [GeneratedRegex(@"^```yaml\n(policies:.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex PolicyBlock();
}
