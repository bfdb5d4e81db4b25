using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Nodes;

/// <summary>The dialogs that confirm and run an action on a member.</summary>
internal sealed class MemberDialogs(IDialogService dialogs, string user, CancellationToken cancellation)
{
    /// <summary>Returns true if the action was confirmed and accepted.</summary>
    public Task<bool> ConfirmAsync(MemberAction action, MemberRow member, IMemberQueries queries, IMemberDesk desk) =>
        ShowAsync(action.Title(member), reason => action.DoAsync(desk, member, user, reason, cancellation), new()
        {
            { x => x.IsDestructive, action.IsDestructive },
            { x => x.Happens, action.Happens(member, action.Verb == MemberVerb.Fill ? queries.FillPlan(member.Id) : null) },
            { x => x.Clients, action.Clients(member) },
            { x => x.Undo, action.Undo(member) },
            { x => x.Call, action.Call(member) },
        });

    /// <summary>Proposes a plan that moves the member's replicas elsewhere. Returns its id, or null if none was made.</summary>
    public async Task<string?> PlanAwayAsync(MemberRow member, IPlanBench bench)
    {
        Outcome? made = null;
        string[] happens = [$"A plan is proposed that moves the replicas of {member.Name} to other nodes.", "The plan needs approval."];
        var isConfirmed = await ShowAsync($"Move the replicas of {member.Name}", ProposeAsync, new()
        {
            { x => x.IsDestructive, false },
            { x => x.Happens, happens },
            { x => x.Clients, "No impact: nothing moves until the plan is approved." },
            { x => x.Undo, "Reject the plan." },
            { x => x.Call, new ApiCall("POST", $"/api/v1/members/{Uri.EscapeDataString(member.Name)}/plan?replicas=true") },
        });
        return isConfirmed ? made?.Id : null;

        async Task<Outcome> ProposeAsync(string reason) => made = await bench.ForMemberAsync(member.Id, replicas: true, user, cancellation);
    }

    private async Task<bool> ShowAsync(string title, Func<string, Task<Outcome>> act, DialogParameters<ReasonDialog> parameters)
    {
        parameters.Add(x => x.Verb, title);
        parameters.Add(x => x.Do, async reason => await act(reason) is { Done: false } refused ? refused.Detail : null);
        var dialog = await dialogs.ShowAsync<ReasonDialog>(title, parameters, DialogLook.Form);
        return await dialog.Result is { Canceled: false };
    }
}
