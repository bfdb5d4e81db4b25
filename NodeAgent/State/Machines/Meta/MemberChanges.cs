using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.State.Machines.Meta;

/// <summary>How <see cref="UpdateMember"/> and <see cref="ReplaceMember"/> change the member list.</summary>
internal static class MemberChanges
{
    /// <summary>The record that a member's announcement leads to. Returns null if nothing would change.</summary>
    public static Member? Updated(MetaState state, Member announced)
    {
        if (state.Members.FirstOrDefault(m => m.Id == announced.Id) is not { } recorded || recorded == announced)
        {
            return null;
        }

        // A name conflict must not hold back the new addresses.
        var keepsName = state.IsReplaced(announced.Id) || state.Members.Any(m => m.Name == announced.Name);
        var updated = keepsName ? announced with { Name = recorded.Name } : announced;
        return updated == recorded ? null : updated;
    }

    /// <summary>Frees the dead member's name for its successor, which also inherits the replacements that were still under way.</summary>
    public static MetaState Vacate(MetaState state, Member dead, NodeId successor) => state with
    {
        // No node can be started with "~" in its name, so the name stays unique.
        Members = state.Members.Replace(dead, dead with { Name = $"{dead.Name}~{dead.Id}" }),
        Replacements =
        [
            .. state.Replacements.Select(r => r.Successor == dead.Id ? r with { Successor = successor } : r),
            new Replacement(dead.Id, successor),
        ],
    };
}
