using System.CommandLine;
using System.Security.Cryptography;
using ShardConsole.NodeAgent.Coordination.Recovery;
using ShardConsole.NodeAgent.Hosting.Inspection;
using ShardConsole.NodeAgent.Membership;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Hosting.Recovery;

/// <summary>"shardconsole node recover": builds a new cluster from the data folders of the survivors of one that lost its quorum.</summary>
internal static class RecoverCommand
{
    private const string Description = """
        Recovers a cluster that has lost a majority of its nodes for good, from the data folders of the stopped survivors.
        Without --to it only reports what would be recovered and what may be lost.
        With --to it writes a new data folder for each survivor, and marks the old folders so that no node starts on them.
        """;

    /// <summary>Returns the exit code, or null if the arguments name another command.</summary>
    public static int? TryRun(string[] arguments, TextWriter output, TextWriter errors)
    {
        if (arguments is not ["recover", .. var rest])
        {
            return null;
        }

        var folders = new Argument<string[]>("FOLDER") { Description = "Data folder of each survivor", Arity = ArgumentArity.OneOrMore };
        var to = new Option<string>("--to") { Description = "New or empty directory that gets one data folder per survivor" };
        var accept = new Option<bool>("--accept-data-loss") { Description = "Confirms the losses in the report; required with --to" };
        var command = new RootCommand(Description) { folders, to, accept };
        command.HelpName = "shardconsole node recover";
        var parsed = command.Parse(rest);
        if (parsed.Errors.Count == 0 && parsed.Action is not null)
        {
            return parsed.Invoke(new InvocationConfiguration { Output = output, Error = errors });
        }

        var opened = new List<SurvivorFolder>();
        try
        {
            var problems = parsed.Errors.Select(e => e.Message).ToList();
            if (problems.Count > 0)
            {
                throw new StartupException($"{string.Join('\n', problems)}\nSee \"shardconsole node recover --help\".");
            }

            var target = parsed.GetValue(to);
            CheckTarget(target, parsed.GetValue(accept));
            foreach (var path in parsed.GetValue(folders)!)
            {
                opened.Add(Open(path, isPreview: target is null));
            }

            Run(opened, target, output);
            return 0;
        }
        catch (Exception e) when (e is StartupException or IOException or UnauthorizedAccessException)
        {
            errors.WriteLine(e.Message);
            return StartupException.ExitCode;
        }
        finally
        {
            opened.ForEach(folder => folder.Dispose());
        }
    }

    private static void CheckTarget(string? target, bool isAccepted)
    {
        var problem = target switch
        {
            null => isAccepted ? "--accept-data-loss needs --to with the directory for the new data folders." : null,
            _ when string.IsNullOrWhiteSpace(target) => "--to is empty. Name the directory for the new data folders.",
            _ when !isAccepted => "--to needs --accept-data-loss. Run the command without --to first, and read what may be lost.",
            _ when File.Exists(target) || (Directory.Exists(target) && Directory.EnumerateFileSystemEntries(target).Any()) =>
                $"--to {target} is not an empty directory. Name a new one.",
            _ => null,
        };
        if (problem is not null)
        {
            throw new StartupException(problem);
        }
    }

    private static SurvivorFolder Open(string path, bool isPreview) => isPreview || !RecoveryFence.IsSet(path)
        ? new SurvivorFolder(path, new CommandExecutor(CommandTable.Default))
        : throw new StartupException(
            $"The cluster of {path} was recovered already, and a second recovery would make a second cluster. To start over, "
            + $"stop the recovered cluster for good and remove {Path.Combine(path, RecoveryFence.FileName)}.");

    private static void Run(List<SurvivorFolder> folders, string? target, TextWriter output)
    {
        var survivors = SurvivorFolder.SurveyAll(folders);
        var ids = survivors.Select(_ => new NodeId(1 + (Random64() % (ulong.MaxValue / 2)))).ToList();
        var plan = RecoveryPlanner.Plan(survivors, ids, (uint)Random64());
        RecoveryReport.Write(plan, folders.SelectMany(f => f.Damages), output);
        output.WriteLine();
        if (target is null)
        {
            output.WriteLine("Nothing was changed. To recover, add: --to DIRECTORY --accept-data-loss");
            return;
        }

        // A node's name may consist of dots.
        var written = plan.Genesis.Members.Select(m => m.Name.Trim('.').Length > 0 ? m.Name : $"node-{m.Id}")
            .Select(name => Path.Combine(target, name)).ToList();
        for (var host = 0; host < folders.Count; host++)
        {
            RecoveredFolder.Write(plan, host, folders[host], Unfinished(written[host]));
        }

        // The old folders are fenced before any new one can be started.
        foreach (var folder in folders.Where(f => !RecoveryFence.TrySet(f.Path, plan.Genesis.ClusterId)))
        {
            output.WriteLine($"Warning: {folder.Path} cannot be marked as superseded. Never start a node on it again.");
        }

        output.WriteLine($"Recovered as cluster {plan.Genesis.ClusterId}. Start each survivor on its new data folder:");
        for (var host = 0; host < folders.Count; host++)
        {
            Directory.Move(Unfinished(written[host]), written[host]);
            PrivateFile.SyncFolder(target);
            output.WriteLine($"  {written[host]} replaces {folders[host].Path}");
        }

        output.WriteLine("Then start new nodes with empty folders. Until they have joined, shards may have only one replica.");
    }

    private static string Unfinished(string folder) => folder + "+unfinished";

    private static ulong Random64() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8));
}
