using ShardConsole.ControlPlane.Core.Capacity;

namespace ShardConsole.Unit.ControlPlane.Core.Capacity;

/// <summary>A primary has room for 70 % of its CPU, and is full at 90 %.</summary>
public sealed class EvenSplitTests
{
    [Theory]
    [InlineData(60, 1.0, 338)]
    [InlineData(48, 0.5, 310)]
    [InlineData(200, 0.8, 600)]
    [InlineData(24, 0.0, 400)]
    public void The_busiest_primary_usually_fits_the_need_and_not_a_much_smaller_size(int tenants, double skew, double total)
    {
        var demand = Zipf(tenants, skew, total);
        double Fitting(int primaries)
        {
            var random = new Random(tenants);
            return Enumerable.Range(0, 2000).Average(_ =>
                demand.Shares.GroupBy(_ => random.Next(primaries)).Max(owned => owned.Sum()) * total <= 90 ? 1.0 : 0);
        }

        var need = demand.Primaries();

        Assert.True(need > (demand with { Split = null }).Primaries(), $"{need}");
        Assert.InRange(Fitting(need), 0.72, 0.95);
        Assert.InRange(Fitting(2 * need / 3), 0, 0.75);
    }

    [Fact]
    public void Uniform_keys_need_no_more_than_placing_by_load()
    {
        var demand = new Demand(CapacityLimit.Cpu, 70, 2080) { Shares = [.. Enumerable.Repeat(1f / 1024, EvenSplit.MaxSegments)] };

        Assert.Equal((30, 30), (demand.Primaries(), (demand with { Split = new EvenSplit(90 / 70.0, 1.0 / 1024) }).Primaries()));
    }

    [Theory]
    [InlineData(5, 0.25, 5, false)]
    [InlineData(10, 0.32, 12, false)]
    [InlineData(16, 0.32, 16, true)]
    public void The_present_split_overrules_the_estimate_up_to_twice_its_size(int present, double busiest, int need, bool isHidden)
    {
        var demand = Zipf(48, 0.5, 310);
        Assert.InRange(demand.Primaries(), 6, 8);

        demand = demand with { Split = demand.Split! with { Present = (present, busiest) } };

        Assert.Equal((need, isHidden), (demand.Primaries(), demand.HasHiddenHotSpot));
    }

    [Fact]
    public void A_tenant_that_fits_no_primary_asks_for_no_more_as_it_grows()
    {
        static Demand With(float hot) => new(CapacityLimit.Cpu, 70, hot + 100)
        {
            Shares = [hot / (hot + 100), .. Enumerable.Repeat(2 / (hot + 100), 50)],
            Split = new EvenSplit(90 / 70.0, 0),
        };

        Assert.InRange(With(120).Primaries(), 5, 9);
        Assert.Equal(With(120).Primaries(), With(5000).Primaries());
        Assert.True(With(120).HasHotSegment);
    }

    private static Demand Zipf(int tenants, double skew, double total)
    {
        double[] weights = [.. Enumerable.Range(1, tenants).Select(rank => Math.Pow(rank, -skew))];
        return new Demand(CapacityLimit.Cpu, 70, total)
        {
            Shares = [.. weights.Select(weight => (float)(weight / weights.Sum()))],
            Split = new EvenSplit(90 / 70.0, 0),
        };
    }
}
