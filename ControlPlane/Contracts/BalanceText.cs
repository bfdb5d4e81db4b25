using ShardConsole.ControlPlane.Core.Planning.Balancing;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The skew in words.</summary>
internal static class BalanceText
{
    private const int MaxObstacles = 3, MaxNames = 4;

    /// <summary>"CPU 4 %, memory 66 %"; null if neither is known.</summary>
    public static string? Of(Skew skew)
    {
        var known = Enum.GetValues<BalancedResource>().Where(resource => skew.Of(resource) is not null).ToList();
        return known.Count == 0 ? null : string.Join(", ", known.Select(resource => $"{Name(resource)} {Percent(skew.Of(resource))}"));
    }

    public static string Percent(double? ratio) => Show.Percent(ratio ?? double.NaN);

    /// <summary>"850 MB (85 %)", or only the bytes if the limit is unknown.</summary>
    public static string Memory(long bytes, long? limit) =>
        limit is null ? Show.Bytes(bytes) : $"{Show.Bytes(bytes)} ({Percent((double)bytes / limit)})";

    public static string Headline(Balance balance)
    {
        var changes = Measured(balance)
            .Select(resource => $"{Name(resource)} from {Percent(balance.Before.Of(resource))} to {Percent(balance.After.Of(resource))}");
        return $"Rebalancing takes the skew of {string.Join(", and of ", changes)}.";
    }

    public static string WhyNoPlan(Balance balance)
    {
        var measured = Measured(balance).ToList();
        if (measured.Count == 0)
        {
            return "There is no plan.";
        }

        var skews = string.Join(" and ", measured.Select(resource => $"{Percent(balance.Before.Of(resource))} for {Name(resource)}"));
        return measured.Exists(resource => balance.Before.Of(resource) > Skew.Tolerance)
            ? $"No plan would clearly lower the skew, which is {skews}."
            : $"The cluster is even: its skew is {skews}, and the tolerance is {Percent(Skew.Tolerance)}.";
    }

    /// <summary>The resources that were left out, and the servers that stay uneven.</summary>
    public static IEnumerable<string> Caveats(Balance balance)
    {
        foreach (var resource in balance.By.Except(Measured(balance)))
        {
            yield return resource switch
            {
                BalancedResource.Memory => "Memory is left out, because the cluster is nearly empty.",
                _ when balance.Servers.All(server => server.CpuBefore is not null) => "CPU is left out, because the cluster is idle.",
                _ => "CPU is left out, because the load of the slots is not known. Measuring it takes about a minute after a start; "
                    + "if it stays unknown, \"shardconsole doctor\" says why.",
            };
        }

        var uneven = balance.Servers.Where(server => server.Obstacle is not null).ToList();
        foreach (var servers in uneven.GroupBy(server => server.Obstacle).Take(MaxObstacles))
        {
            var names = string.Join(", ", servers.Take(MaxNames).Select(server => server.Name));
            var others = servers.Count() > MaxNames ? $" and {servers.Count() - MaxNames} more" : "";
            yield return $"{names}{others} {(servers.Count() == 1 ? "stays" : "stay")} uneven: {servers.Key}.";
        }
    }

    public static string MoveReason(Balance balance) => $"Evens out {string.Join(" and ", Measured(balance).Select(Name))}.";

    private static string Name(BalancedResource resource) => resource == BalancedResource.Cpu ? "CPU" : "memory";

    private static IEnumerable<BalancedResource> Measured(Balance balance) =>
        balance.By.Where(resource => balance.Before.Of(resource) is not null);
}
