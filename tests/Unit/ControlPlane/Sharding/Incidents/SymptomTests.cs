using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;
using ShardConsole.Unit.ControlPlane.Sharding.Health;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Incidents;

public sealed class SymptomTests
{
    private readonly FleetState state = HealthWorld.Serving();

    [Theory]
    [InlineData(100, 0.72, 9, true)]
    [InlineData(100, 0.72, 0, false)]
    [InlineData(100, 0.85, 9, false)]
    [InlineData(25, 0.6, 9, false)]
    public void Hits_have_fallen_for_as_long_as_misses_and_evictions_stay_up(int lookups, double hits, int evictions, bool hasFallen)
    {
        var (finder, samples, found) = (new ClientConditions(), new List<ClientSample>(), new List<Condition>());
        for (var minute = 0; minute < 150; minute++)
        {
            var (rate, ratio, blobs) = minute < 9 ? (100, 0.9, 0) : (lookups, hits, 600);
            var (now, figures) = (TestClock.Start.AddMinutes(minute), new ClientFigures(rate, null, null, null, 0, evictions));
            samples.Add(new(now.AddMinutes(-1), now, figures with { HitRatio = ratio }) { Lookups = 60 * rate });
            var memory = new MemoryExplanation(1000, null, 1000, null, [new(MemoryKind.Prefix, blobs) { Name = "blob:" }]);
            var node = state.Nodes[0] with { Account = new("", new(0, 0, 0)) { Memory = memory } };
            found.AddRange(finder.Observe(node, [.. samples.TakeLast(60)], now));
        }

        Assert.Equal(hasFallen ? 141 : 0, found.Count);
        Assert.All(found.Take(9), condition => Assert.Contains("prefix blob:", condition.Cause, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("no-failover", 2000, "Cause: most of them get the error WRONGTYPE")]
    [InlineData("shared-copies", 900, "Cause unknown")]
    [InlineData("memory-errors", 2000, null)]
    public void Only_a_problem_that_causes_errors_hides_their_rise(string kind, int wrongTypes, string? cause)
    {
        ClientSample Minute(int ago, int errors) =>
            new(TestClock.Start.AddMinutes(-ago - 1), TestClock.Start.AddMinutes(-ago), new(100, null, null, null, errors));
        var node = state.Nodes[0] with { Problems = [new(kind, "") { Kind = kind, Impact = ConditionTable.Of(kind).ImpactOn(true) }] };

        var found = new ClientConditions()
            .Observe(node, [Minute(1, 0), Minute(0, 40) with { MainError = new("WRONGTYPE", wrongTypes) }], TestClock.Start);

        Assert.Equal(cause, found.SingleOrDefault()?.Cause.Split('.')[0]);
    }

    [Fact]
    public void An_earlier_minute_of_errors_does_not_shorten_a_later_rise()
    {
        var conditions = new ClientConditions();
        bool HasRisen(int minute)
        {
            ClientSample At(int then) => new(
                TestClock.Start.AddMinutes(then - 1), TestClock.Start.AddMinutes(then),
                new(100, null, null, null, then is 10 or >= 280 ? 40 : 0));
            return conditions.Observe(state.Nodes[0], [.. Enumerable.Range(minute - 59, 60).Select(At)], At(minute).To).Any();
        }

        Assert.Equal([10, .. Enumerable.Range(280, 200)], Enumerable.Range(0, 480).Where(HasRisen));
    }

    [Theory]
    [InlineData(100, 45)]
    [InlineData(10, 360)]
    [InlineData(1, null)]
    public void A_disk_that_fills_more_slowly_needs_more_evidence(int bytesPerSecond, int? seconds)
    {
        var limits = new LimitConditions();
        bool IsNear(int? second)
        {
            var disk = new LimitUse(70_000 + (bytesPerSecond * second!.Value), 100_000);
            var vitals = new ServerVitals(TestClock.Start.AddSeconds(second.Value), 0, 0) { DiskBytes = disk };
            return limits.Observe(state with { Nodes = [state.Nodes[0] with { Vitals = vitals }] }, ClusterTerms.OwnNodes).Count > 0;
        }

        Assert.Equal(seconds, Enumerable.Range(0, 720).Select(poll => (int?)(5 * poll)).FirstOrDefault(IsNear));
    }
}
