using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Accounts.Core;

/// <summary>Finds what a server's account shows that needs an operator.</summary>
internal static class AccountAlerts
{
    /// <param name="isThrottled">It answers slowly now.</param>
    public static IEnumerable<NodeProblem> Of(ServerAccount account, NodeCapacity capacity, bool isThrottled)
    {
        if (account.Limits.Cpu == LimitSource.Measured)
        {
            var limit = new HeatCause(CauseKind.CpuLimit, null) { Millicores = capacity.CpuMillicores };
            var rule = isThrottled ? ConditionTable.Throttled : ConditionTable.CpuLimit;
            yield return new NodeProblem(
                "CPU limit", $"The server {(isThrottled ? "answers" : "answered")} slowly at {limit.Summary}. Plans take load off it, and "
                    + $"give it none. {limit.Remedy}", IsFault: false)
            {
                Impact = rule.ImpactOn(ownsSlots: false),
                Kind = rule.Kind,
            };
        }

        var main = account.KeylessCommands.FirstOrDefault(command => !CommandLoad.IsUpkeep(command.Name));
        if (main is not null && account.Cpu is { } cpu && account.HasKeylessLoad(capacity))
        {
            var cause = new HeatCause(CauseKind.Keyless, main.Millicores / cpu.Total)
            {
                Command = main.Name,
                Clients = account.ClientsOf(main.Name),
            };
            yield return new NodeProblem(
                "Load without a key",
                $"About {Words.Percent(cause.Share!.Value)} of the server's CPU goes to {cause.Summary}. {cause.Remedy}",
                IsFault: false)
            {
                Kind = ConditionTable.KeylessLoad.Kind,
            };
        }
    }
}
