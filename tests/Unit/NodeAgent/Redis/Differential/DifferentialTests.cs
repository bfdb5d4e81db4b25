using ShardConsole.Unit.NodeAgent.Redis.Clients;
using Xunit.Sdk;

namespace ShardConsole.Unit.NodeAgent.Redis.Differential;

/// <summary>Sends seeded random commands to a node in this process and to redis-server 7.0, and compares the replies.</summary>
public sealed class DifferentialTests : OneNodeScript
{
    private static readonly Type[] Generators =
    [
        .. typeof(DifferentialTests).Assembly.GetTypes()
            .Where(type => type.IsClass && type.IsAssignableTo(typeof(ICommandGenerator)))
            .OrderBy(type => type.Name, StringComparer.Ordinal),
    ];

    public static MatrixTheoryData<string, int> FewSeeds => new(Generators.Select(type => type.Name), [1, 2]);

    public static MatrixTheoryData<string, int> ManySeeds => new(Generators.Select(type => type.Name), Enumerable.Range(3, 10));

    [Theory]
    [Trait("Tier", "Slow")]
    [MemberData(nameof(FewSeeds))]
    public Task Random_commands_get_the_replies_of_Redis(string generator, int seed) => RunAsync(generator, seed, steps: 600);

    [Theory]
    [Trait("Tier", "Soak")]
    [MemberData(nameof(ManySeeds))]
    public Task Long_runs_get_the_replies_of_Redis(string generator, int seed) => RunAsync(generator, seed, steps: 5000);

    /// <summary>Four of five steps are the named generator's. Even seeds use RESP3.</summary>
    private async Task RunAsync(string generator, int seed, int steps)
    {
        using var redis = await ReferenceServer.StartAsync();
        await using var node = Connect();
        var (servers, draw) = (new ServerPair(node, redis), new Draw(seed));
        var all = Generators.Select(type => (ICommandGenerator)Activator.CreateInstance(type)!).ToArray();
        var main = all.Single(candidate => candidate.GetType().Name == generator);
        await servers.SameAsync(reply => reply with { Items = [] }, "HELLO", 3 - (seed % 2));
        for (var step = 0; step < steps; step++)
        {
            try
            {
                await (draw.Chance(80) ? main : draw.OneOf(all)).StepAsync(servers, draw);
            }
            catch (XunitException e)
            {
                Assert.Fail($"Step {step} differs. The last commands:\n{servers.History}\n{e.Message}");
            }
        }

        foreach (var key in (await servers.SameUnorderedAsync(1, "KEYS", "*")).Texts)
        {
            await servers.SameAsync("DEL", key);
        }

        // A page that is left has leaked.
        Assert.All(Enumerable.Range(0, 64), segment => Assert.Equal(0, Replica.Segment(new((ushort)segment)).Table!.RowCount));
    }
}
