using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Accounts.Core;
using ShardConsole.ControlPlane.Load.KeyGroups.Core;

namespace ShardConsole.Unit.ControlPlane.Load.KeyGroups;

public sealed class CauseRankingTests
{
    private static readonly DateTimeOffset Rise = new(2026, 3, 2, 14, 2, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(0, "four keys rose from 0 % to 40 % of the capacity at 14:02 UTC")]
    [InlineData(0.1, null)]
    public void Four_hot_keys_come_before_the_larger_even_load(double usual, string? change)
    {
        var ranked =
            Rank([Cause(CauseKind.Spread, 0.6, 0.6), .. Enumerable.Range(1, 4).Select(s => Cause(CauseKind.HotKey, 0.1, usual, s))]);

        Assert.Equal([1, 2, 3, 4, null], ranked.Select(cause => cause.Slot));
        Assert.Equal(change, HeatText.Change(ranked, 1));
    }

    [Fact]
    public void When_all_traffic_doubles_the_hottest_key_is_not_the_cause() => Assert.Equal(
        [(CauseKind.Spread, Rise), (CauseKind.HotKey, null)],
        Rank([Cause(CauseKind.HotKey, 0.3, 0.2, 1), Cause(CauseKind.Spread, 0.7, 0.52)]).Select(cause => (cause.Kind, cause.Since)));

    [Fact]
    public void When_traffic_doubles_on_all_servers_a_newly_hot_key_is_not_the_cause() => Assert.Equal(
        CauseKind.Spread,
        Rank(
            [Cause(CauseKind.HotKey, 0.4, 0, 1), Cause(CauseKind.Spread, 0.6, 0.35)],
            new NodeCauses(100, [Cause(CauseKind.Spread, 1, 0.5)]))[0].Kind);

    [Fact]
    public void Keys_that_rose_together_come_before_a_larger_one_that_rose_earlier()
    {
        var earlier = Cause(CauseKind.HotKey, 0.12, 0, 9) with { Since = Rise.AddMinutes(-2) };

        var ranked = Rank([earlier, .. Enumerable.Range(1, 4).Select(slot => Cause(CauseKind.HotKey, 0.08, 0, slot))]);

        Assert.Equal("four keys rose from 0 % to 32 % of the capacity at 14:02 UTC", HeatText.Change(ranked, 1));
    }

    [Fact]
    public void New_hot_keys_come_before_an_old_one_whose_estimate_rose_with_them()
    {
        var ranked =
            Rank([Cause(CauseKind.HotKey, 0.18, 0.07, 9), .. Enumerable.Range(1, 5).Select(s => Cause(CauseKind.HotKey, 0.05, 0, s))]);

        Assert.Equal([1, 2, 3, 4, 5, 9], ranked.Select(cause => cause.Slot));
    }

    [Fact]
    public void Hot_keys_that_replace_each_other_are_a_jump_and_noise_is_none()
    {
        Assert.True(Baseline.HasJumped([(20, 0), (0, 20), (80, 80)], 100));
        Assert.False(Baseline.HasJumped(Enumerable.Range(0, 1000).Select(slot => (0.1, 0.2 * (slot % 2))), 100));
    }

    [Theory]
    [InlineData(90, true)]
    [InlineData(60, false)]
    [InlineData(double.NaN, false)]
    public void A_rise_is_as_usual_only_if_the_seasonal_baseline_has_it(double seasonal, bool isUsual) =>
        Assert.Equal(isUsual, new Baseline(40).IsRiseTo(seasonal, load: 100));

    [Fact]
    public void New_work_comes_before_a_larger_tenant_that_is_as_usual() =>
        Assert.Equal(CauseKind.Keyless, Rank([Cause(CauseKind.Tenant, 0.7, 0.7, 1), Cause(CauseKind.Keyless, 0.3, 0)])[0].Kind);

    [Fact]
    public void Our_own_polls_are_not_what_changed() => Assert.Equal(
        CauseKind.Spread,
        Rank([Cause(CauseKind.Keyless, 0.2, 0.05) with { Command = "cluster|slot-stats" }, Cause(CauseKind.Spread, 0.8, 0.8)])[0].Kind);

    [Fact]
    public void What_the_peers_have_too_comes_after_what_they_lack()
    {
        var everywhere = Cause(CauseKind.Keyless, 0.6, 0.6);

        Assert.Equal(1, Rank([everywhere, Cause(CauseKind.Tenant, 0.4, 0.4, 1)], new NodeCauses(100, [everywhere]))[0].Slot);
    }

    [Theory]
    [InlineData(0.43, 0.35, nameof(CauseKind.Spread))]
    [InlineData(0.1, 0.7, nameof(CauseKind.Replication))]
    public void Replication_that_keeps_pace_with_a_nodes_own_traffic_is_not_the_cause(double spread, double replication, string first)
    {
        var ranked = Rank([
            Cause(CauseKind.Replication, replication, replication / 2), Cause(CauseKind.HotKey, 0.1, 0, 1),
            Cause(CauseKind.Spread, spread, spread / 2)]);

        Assert.Equal(first, $"{ranked[0].Kind}");
    }

    [Fact]
    public void A_servers_idle_first_seconds_are_not_its_usual_load()
    {
        CpuAccount? account = null;
        for (var second = 0; second < 200; second += 5)
        {
            var parts = new CpuParts(second < 15 ? 1 : 100, 10, 0);
            account = new CpuAccount(parts, new Dictionary<string, double>(), null!, null!).WithBaselines(account, 5, Rise);
        }

        Assert.Null(account!.UsualSlots.Since);
        Assert.InRange(account.UsualSlots.Usual, 85, 100);
    }

    [Fact]
    public void Of_two_causes_whose_ranges_overlap_neither_is_the_main_one()
    {
        var ranked = Rank(
        [
            Cause(CauseKind.Tenant, 0.54, 0.54, 1) with { ShareLow = 0.3, ShareHigh = 0.8 },
            Cause(CauseKind.Tenant, 0.46, 0.46, 2) with { ShareLow = 0.2, ShareHigh = 0.7 },
        ]);

        Assert.Equal(
            " Main cause: the keys in slot 1 (30 % to 80 %) or the keys in slot 2 (20 % to 70 %).",
            HeatText.MainCause(new ServerExplanation("a:1", 1, new(100, 0, 0, 0), ranked, []), withRemedy: true));
    }

    [Theory]
    [InlineData(0.04, 0.04, "")]
    [InlineData(0.08, 0.04, ", and one similar slot with about 8 %")]
    [InlineData(0.09, 0.08, ", and two similar slots with about 17 %")]
    public void The_main_cause_counts_the_slots_that_are_about_as_busy(double second, double third, string similar)
    {
        HeatCause[] causes =
        [
            Cause(CauseKind.Tenant, 0.1, 0.1, 1), Cause(CauseKind.Tenant, second, second, 2), Cause(CauseKind.Tenant, third, third, 3),
            Cause(CauseKind.Spread, 0.5, 0.5),
        ];

        Assert.Equal(
            $" Main cause: the keys in slot 1, with about 10 % of the server's CPU{similar}.",
            HeatText.MainCause(new ServerExplanation("a:1", 1, new(100, 0, 0, 0), causes, []), withRemedy: false));
    }

    [Fact]
    public void Doubled_traffic_is_the_cause_on_a_node_that_mostly_follows()
    {
        HeatCause[] doubled = [Cause(CauseKind.Replication, 0.46, 0.23), Cause(CauseKind.Spread, 0.28, 0.14)];

        Assert.Equal(CauseKind.Spread, Rank([.. doubled, Cause(CauseKind.HotKey, 0.17, 0.08, 1)], new NodeCauses(100, doubled))[0].Kind);
    }

    private static List<HeatCause> Rank(HeatCause[] causes, params NodeCauses[] peers) => CauseRanking.Of(new(100, causes), peers);

    private static HeatCause Cause(CauseKind kind, double share, double usual, int? slot = null) =>
        new(kind, share) { Slot = slot, UsualShare = usual, Since = new Baseline(usual).After(share, 1, 5, Rise).Since };
}
