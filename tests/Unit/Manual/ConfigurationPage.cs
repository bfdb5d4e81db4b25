using ShardConsole.NodeAgent.Hosting.Node;
using static ShardConsole.Unit.Manual.Markdown;

namespace ShardConsole.Unit.Manual;

/// <summary>Generates docs/reference/configuration.md.</summary>
internal static class ConfigurationPage
{
    private const string Introduction = """
        A flag overrides an environment variable, which overrides `appsettings.json` in the program's folder.

        | source | control plane | node |
        |---|---|---|
        | [flag](cli.md) | `--port 5080` | `--client-port 7001` |
        | environment | `SHARDCONSOLE_ControlPlane__Port=5080` | `SHARDCONSOLE_Node__ClientPort=7001` |
        | `appsettings.json` | `{"ControlPlane": {"Port": 5080}}` | `{"Node": {"ClientPort": 7001}}` |

        Every key `Section:Key` has the variable `SHARDCONSOLE_Section__Key`. A node's flags also have a short form, which takes precedence:
        `SHARDCONSOLE_CLIENT_PORT` for `--client-port`.

        An invalid value, an unknown key and an unknown `SHARDCONSOLE_` variable stop the program with exit code 2. The variables that
        Kubernetes injects for a Service are ignored. Changes need a restart.
        The console's [settings](../operations/plans-and-approval.md#settings) override the corresponding keys without one.

        Each heading below is a section of `appsettings.json`. `Node` configures a node, and all others the control plane.
        A node's `ClientProtocol` section is described with its [limits](client-guarantees.md#limits).
        """;

    public static string Generate()
    {
        var page = new Markdown("Configuration").Add(Introduction).Add("## Node").Table(
            ["key", "flag", "default", "description"],
            NodeFlag.All.Select(flag => new[] { Code(flag.Setting), Code(flag.Flag), Code(flag.Default), Plain(flag.Description) }));
        foreach (var section in ConfigurationKey.All.GroupBy(key => key.Section))
        {
            page.Add($"## {section.Key}\n{section.First().SectionDescription}").Table(
                ["key", "flag", "default", "range", "description"],
                section.Select(key => new[] { Code(key.Name), Code(key.Flag?.Name), Code(key.Default), key.Range, key.Description }));
        }

        return page.ToString();
    }
}
