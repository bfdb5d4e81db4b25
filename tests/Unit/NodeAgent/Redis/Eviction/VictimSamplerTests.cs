using System.Text;
using ShardConsole.NodeAgent.Redis.Eviction;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.NodeAgent.Redis.Eviction;

/// <summary>A table of 4,000 keys. Keys 0 to 999 are hot, and the even ones expire, in the order of their numbers.</summary>
public sealed class VictimSamplerTests : IDisposable
{
    private const int Keys = 4000;
    private const int HotKeys = 1000;

    private readonly NativeArena arena = new(poison: true);
    private readonly UsageClock clock = new();
    private readonly SegmentTable table;

    public VictimSamplerTests() => table = new SegmentTable(arena, splitBytes: 32 << 10);

    public void Dispose() => table.Dispose();

    [Theory]
    [InlineData("allkeys-lru", false, false)]
    [InlineData("allkeys-lfu", false, false)]
    [InlineData("allkeys-random", true, false)]
    [InlineData("volatile-lru", false, true)]
    [InlineData("volatile-lfu", false, true)]
    [InlineData("volatile-random", true, true)]
    [InlineData("volatile-ttl", true, true)]
    public void A_policy_spares_the_keys_that_it_should(string policy, bool evictsHot, bool sparesPersistent)
    {
        var victims = Victims(policy);

        Assert.InRange(victims.Count, 60, 100);
        Assert.Distinct(victims);
        Assert.Equal((evictsHot, sparesPersistent), (victims.Any(n => n < HotKeys), victims.All(n => n % 2 == 0)));
    }

    [Fact]
    public void The_ttl_policy_takes_the_keys_that_expire_soonest() => Assert.InRange(Victims("volatile-ttl").Max(), 0, Keys / 5);

    [Fact]
    public void Nothing_is_offered_without_a_policy_or_without_keys_that_expire()
    {
        table.Set("key"u8, ValueKind.String, "value"u8, 0);

        Assert.All([Sampler("noeviction"), Sampler("volatile-lru")], s => Assert.Equal((null, 0), (s.Offer(), s.Pick(99).Count)));
        Assert.NotNull(Sampler("allkeys-lru").Offer());
    }

    [Fact]
    public void Hints_do_not_change_the_digest()
    {
        Fill(byFrequency: false);
        var digest = table.Digest(0, 1);
        table.Clear();
        table.Usage = null;

        Write(0, Keys);

        Assert.Equal(digest, table.Digest(0, 1));
    }

    [Fact]
    public void A_frequency_decays_by_one_for_each_idle_minute()
    {
        var usage = new KeyUsage(clock, byFrequency: true);
        usage.Restore("key"u8, idleSeconds: -1, frequency: 100);

        clock.Set(3 * 60_000);

        Assert.Equal((97, 180), (usage.Frequency("key"u8), usage.IdleSeconds("key"u8)));
    }

    [Fact]
    public void Compaction_returns_the_memory_of_removed_keys_and_keeps_the_others()
    {
        Write(0, Keys);
        var full = arena.BytesInUse;
        for (var n = 0; n < Keys / 2; n++)
        {
            table.Remove(KeyOf(n));
        }

        var (before, digest, budget) = (arena.BytesInUse, table.Digest(0, 1 << 10), long.MaxValue);
        table.Compact(ref budget);

        Assert.InRange(before, full * 0.9, full);
        Assert.InRange(arena.BytesInUse, full * 0.4, full * 0.7);
        Assert.Equal((arena.BytesInUse, digest, false), (table.NativeBytes, table.Digest(0, 1 << 10), table.MayCompact));
        Assert.Equal(Keys / 4, table.VisitExpired(long.MaxValue, Keys, (key, in _) => int.Parse(key, null) % 2 == 0));
    }

    private static byte[] KeyOf(int number) => Encoding.ASCII.GetBytes($"{number}");

    private VictimSampler Sampler(string policy) => new([new SegmentTable(arena), table], EvictionPolicy.Find(policy)!, new Random(1));

    private List<int> Victims(string policy)
    {
        Fill(policy.EndsWith("lfu", StringComparison.Ordinal));
        return Sampler(policy).Pick(bytes: 12_700).ConvertAll(victim => int.Parse(victim.Key, null));
    }

    /// <summary>Under LFU the hot keys are used often but longest ago; otherwise once, but last.</summary>
    private void Fill(bool byFrequency)
    {
        table.Usage = new KeyUsage(clock, byFrequency);
        for (var i = 0; i < (byFrequency ? 5 : 1); i++)
        {
            Write(0, HotKeys);
        }

        clock.Set(1000);
        Write(HotKeys, Keys);
        clock.Set(2000);
        Write(0, byFrequency ? 0 : HotKeys);
    }

    private void Write(int first, int end)
    {
        for (var n = first; n < end; n++)
        {
            table.Set(KeyOf(n), ValueKind.String, new byte[100], n % 2 == 0 ? 1000 + n : 0);
        }
    }
}
