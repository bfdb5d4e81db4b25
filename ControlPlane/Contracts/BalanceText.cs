using ShardConsole.ControlPlane.Core.Planning.Balancing;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The skew in words.</summary>
internal static class BalanceText
{
    private const int MaxObstacles = 3;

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
            return "Nothing to rebalance.";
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
            yield return resource == BalancedResource.Cpu
                ? "CPU is left out, because the cluster is idle or the load of its slots is not measured."
                : "Memory is left out, because the cluster is nearly empty.";
        }

        var uneven = balance.Servers.Where(server => server.Obstacle is not null).ToList();
        foreach (var servers in uneven.GroupBy(server => server.Obstacle).Take(MaxObstacles))
        {
            var others = servers.Count() - 1;
            var subject = others == 0 ? $"{servers.First().Name} stays" : $"{servers.First().Name} and {Show.Of(others, "other")} stay";
            yield return $"{subject} uneven: {servers.Key}.";
        }
    }

    public static string MoveReason(Balance balance) => $"Evens out {string.Join(" and ", Measured(balance).Select(Name))}.";

    private static string Name(BalancedResource resource) => resource == BalancedResource.Cpu ? "CPU" : "memory";

    private static IEnumerable<BalancedResource> Measured(Balance balance) =>
        balance.By.Where(resource => balance.Before.Of(resource) is not null);
}
