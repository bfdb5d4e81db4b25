namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The sentences about a hot spot that the console and the command line share.</summary>
/// <param name="when">Formats a time for the reader.</param>
internal sealed class HotSpotText(DateTimeOffset now, Func<DateTimeOffset, string> when)
{
    /// <summary>The sentence up to the limit's name: "n3 is predicted to exceed its CPU".</summary>
    public static string Opening(HotSpot spot) =>
        $"{spot.Name} {(spot.IsOverNow ? "exceeds" : "is predicted to exceed")} its {spot.Resource}".TrimEnd();

    /// <summary>What else the same load makes hot; empty if nothing.</summary>
    public static string Related(HotSpot spot) => spot.Related switch
    {
        [] => "",
        [{ Shard: null } node, ..] => $"Its node {node.Name} is predicted to follow.",
        var shards => $"The load is on {string.Join(", ", shards.Select(shard => shard.Name))}.",
    };

    /// <summary>The sentence after the limit's name. Measured load takes precedence over the forecast.</summary>
    public string Ending(HotSpot spot)
    {
        if (spot.IsOverNow)
        {
            return $" ({spot.Text(spot.Now)} now)";
        }

        if (spot.ExceedsAt > now)
        {
            return At(spot.ExceedsAt);
        }

        return double.IsFinite(spot.Now) ? $" shortly ({spot.Text(spot.Now)} now)" : " shortly";
    }

    /// <summary>"s-07 is predicted to exceed its sharding threshold at 08:55". Only for one that is hot.</summary>
    public string Overload(HotSpot spot) => $"{Opening(spot)} {spot.LimitName}{Ending(spot)}";

    /// <summary>"n3 may exceed its comfort zone at 08:55, and reach up to 83 %". Only for one that is at risk.</summary>
    public string Risk(HotSpot spot) =>
        $"{spot.Name} may exceed its {spot.LimitName}{(spot.RiskAt > now ? At(spot.RiskAt) : " shortly")}, "
        + $"and reach up to {spot.Text(spot.Range?.High ?? spot.Peak)}";

    /// <summary>"n3: 79 % now (limit 70 %)", or "n3: peak 83 % at 09:00 (limit 70 %)".</summary>
    public string Brief(HotSpot spot) =>
        $"{spot.Name}: {(spot.IsOverNow ? $"{spot.Text(spot.Now)} now" : Peak(spot))} (limit {spot.Text(spot.Limit)})";

    /// <summary>What may follow <see cref="Overload"/>: ", peak 83 % at 09:00". Empty for a measured one, whose figure is there.</summary>
    public string PeakClause(HotSpot spot) => spot.IsOverNow ? "" : $", {Peak(spot)}";

    private string Peak(HotSpot spot) => $"peak {spot.Text(spot.Peak)}{At(spot.PeakAt)}";

    // A forecast step that has begun has no time of its own: "now" would read as measured.
    private string At(DateTimeOffset? time) => time > now ? $" at {when(time.Value)}" : "";
}
