namespace ShardConsole.Unit.ControlPlane.Core.Patterns;

/// <summary>Visits to a shop, drawn from a seed. Some go through one chain of keys, and the others read keys at random.</summary>
internal sealed class VisitTraffic
{
    private readonly Random random;
    private readonly double skew;

    /// <param name="keys">The keys that random requests choose from. They have the numbers below it, and the chain's follow.</param>
    public VisitTraffic(int seed, int keys)
    {
        (random, Keys) = (new Random(seed), keys);
        (skew, Clients, LongestVisit) = (1 + (3 * random.NextDouble()), 1 << random.Next(9), 1 + (random.Next(2) * random.Next(6)));
        ChainShare = 0.001 * Math.Pow(900, random.NextDouble());
        Chain = [.. Enumerable.Range(keys, random.Next(3, 5))];
    }

    public int Keys { get; }

    public int Clients { get; }

    /// <summary>The most requests of a random visit.</summary>
    public int LongestVisit { get; }

    /// <summary>From 0.1 to 90 % of the visits.</summary>
    public double ChainShare { get; set; }

    public int[] Chain { get; }

    /// <summary>The visits that it takes for about 600 to go through the chain.</summary>
    public int EnoughVisits => (int)Math.Max(20_000, 600 / ChainShare);

    /// <summary>The requests of all clients in the order of time. Each visit has a number of its own.</summary>
    public IEnumerable<(int Visit, int Client, int Key)> Requests(int visits)
    {
        var open = new (int Visit, Queue<int> Keys)[Clients];
        for (var begun = 0; begun < visits;)
        {
            var client = random.Next(Clients);
            if (open[client].Keys is not { Count: > 0 })
            {
                open[client] = (begun++, new(random.NextDouble() < ChainShare ? Chain : RandomKeys(random)));
            }

            yield return (open[client].Visit, client, open[client].Keys.Dequeue());
        }
    }

    /// <summary>The endless requests of one client. Several clients may read theirs at once.</summary>
    public IEnumerable<(int Visit, int Key)> OfOneClient(int client, bool hasChain)
    {
        var own = new Random(client);
        return Enumerable.Range(0, int.MaxValue)
            .SelectMany(_ => hasChain && own.NextDouble() < ChainShare ? Chain : RandomKeys(own), (visit, key) => (visit, key));
    }

    public override string ToString() =>
        $"{ChainShare:P1} of the visits, {Keys} keys, {Clients} clients, random visits of up to {LongestVisit} requests";

    private int[] RandomKeys(Random from) =>
        [.. Enumerable.Range(0, from.Next(1, LongestVisit + 1)).Select(_ => (int)(Keys * Math.Pow(from.NextDouble(), skew)))];
}
