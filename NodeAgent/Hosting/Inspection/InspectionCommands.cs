using System.Security.Cryptography;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Store.Failpoints;
using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Security;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Hosting.Inspection;

/// <summary>What the program does beside being a node.</summary>
internal static class InspectionCommands
{
    /// <summary>One line each, for --help.</summary>
    public const string Help = """
        Inspecting the data folder of a stopped node:
          verify FOLDER   checks every checksum, log and checkpoint: exit code 0 intact, 1 damaged, 2 not checked
          dump FOLDER     prints the segments and keys with their digests, to be compared between replicas
          export FOLDER…  prints the keys as commands for redis-cli --pipe, from each shard's newest replica in these folders
          failpoints      lists the points at which SHARDCONSOLE_FAILPOINT injects faults, for tests
        Recovering a cluster that has permanently lost most of its nodes:
          recover FOLDER…  reports what the survivors' folders hold and what may be lost; see recover --help
        Adding nodes:
          join-token FILE  prints a token that lasts an hour, made with the cluster key in FILE (cluster.key in a node's data folder)
        """;

    private const int Wrong = 2;

    /// <summary>Runs `verify FOLDER`, `dump FOLDER`, `failpoints` or `join-token FILE` and answers its exit code; null where the arguments ask for none of them.</summary>
    public static int? TryRun(string[] arguments, TextWriter output, TextWriter errors)
    {
        try
        {
            switch (arguments)
            {
                case ["verify" or "dump" or "export" or "failpoints" or "join-token", "--help" or "-h" or "-?"]:
                    output.WriteLine(Help);
                    return 0;
                case ["verify", var data]:
                    return VerifyCommand.Run(data, output);
                case ["dump", var data]:
                    return DumpCommand.Run(data, new CommandExecutor(CommandTable.Default), output);
                case ["export", _, ..]:
                    return ExportCommand.Run(
                        arguments[1..], new CommandExecutor(CommandTable.Default), RespExport.OpenStandardOutput(), errors);
                case ["failpoints"]:
                    output.WriteLine("SHARDCONSOLE_FAILPOINT=point[@n|@n-|@n-m]:kill|error|full|lose|sleep=ms, several separated by commas; n counts the hits of the point from 1.");
                    foreach (var (point, about) in FailpointList.All)
                    {
                        output.WriteLine($"  {point,-26} {about}");
                    }

                    return 0;
                case ["join-token", var file]:
                    var key = ClusterKey.Load(new NodeOptions { ClusterKeyFile = file });
                    output.WriteLine(JoinToken.Issue(key.Bytes.Span, RandomNumberGenerator.GetBytes(JoinToken.IdBytes), TimeProvider.System.GetUtcNow() + JoinToken.UsualLife).Text);
                    return 0;
                case ["verify" or "dump" or "export" or "failpoints" or "join-token", ..]:
                    errors.WriteLine(
                        "Usage: shardconsole node verify FOLDER | dump FOLDER | export FOLDER… | failpoints | join-token FILE. "
                        + "FOLDER is the data folder of a stopped node, and FILE holds the cluster key.");
                    return Wrong;
                default:
                    return null;
            }
        }
        catch (StartupException e)
        {
            errors.WriteLine(e.Message);
            return Wrong;
        }
    }
}
