using System.Globalization;
using System.Text;
using ShardConsole.NodeAgent.Coordination.Clocks;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Simulation;

/// <summary>
/// Makes a minority of system clocks jump by up to a day, writes keys with a TTL, and checks by true time that none expires early or late.
/// In every third run, all clocks start a day ahead and are then corrected, which leaves a wrong time in the logs.
/// </summary>
internal sealed class ClockSkew(World world)
{
    private const long DayMs = 86_400_000;
    private const long CorrectedAtMs = 1500;

    // Key -> its true expiry time, as last seen at its owner.
    private readonly Dictionary<string, long> live = [];
    private readonly bool startsAhead = world.Options.Seed % 3 == 0;
    private bool isChecking;
    private bool isVoid;

    /// <summary>Keys that were seen to expire within the bound.</summary>
    public int Checked { get; private set; }

    // One leader sets the expiry and another enforces it. Each is off by the tolerance, and by its monotonic clock's drift of up to 4 %.
    private long BoundMs => 2 * ((ClockCore.ToleranceMicros / 1000) + (world.Now * 4 / 100));

    /// <summary>Call once per virtual millisecond of disturbance.</summary>
    public void Step()
    {
        MoveClocks();

        // The guarantee needs a node to have heard a majority of clocks, or a peer with verified time, before it serves.
        isVoid |= world.Nodes.Any(n => n.Time!.Status == ClockStatus.Assumed);
        isChecking |= !startsAhead || (world.Now > CorrectedAtMs + (ClockCore.MaxAgeMicros / 1000) && world.Nodes.All(HasLeftTheFuture));
        if (isChecking && !isVoid)
        {
            CheckRemovals();
        }

        if (world.Random.Next(15) == 0)
        {
            SetOrExpire(world.ExpiringKeys[world.Random.Next(world.ExpiringKeys.Length)]);
        }
    }

    private bool HasLeftTheFuture(SimNode node) =>
        !node.IsUp || node.Time!.Status == ClockStatus.Unknown || Math.Abs(node.Time.NowMs - world.UnixMs) < BoundMs / 2;

    private bool IsFaulty(SimNode node) => ((int)node.Id + world.Options.Seed) % world.Nodes.Count < (world.Nodes.Count - 1) / 2;

    private void MoveClocks()
    {
        if (startsAhead && !isChecking)
        {
            world.Nodes.ForEach(n => n.WallOffsetMs = world.Now < CorrectedAtMs ? DayMs : 0);
        }
        else if (world.Random.Next(400) == 0)
        {
            // Faulty clocks jump together: two of five that agree with each other are the hardest case.
            var offset = world.Random.Next(3) switch { 0 => DayMs, 1 => -DayMs, _ => world.Random.Next(-5000, 5000) };
            world.Nodes.FindAll(IsFaulty).ForEach(n => n.WallOffsetMs = offset);
        }
    }

    private void SetOrExpire((string Key, SegmentId Segment) target)
    {
        var (key, segment) = target;
        var leader = world.Nodes.SelectMany(n => n.Shards)
            .FirstOrDefault(s => s.Node.IsRunning && s.Serves && s.Machine!.Segment(segment).State == SegmentState.Owned);
        if (leader is null)
        {
            return;
        }

        var value = SimExecutor.Look(leader.Machine!.Segment(segment), key);
        if (value is null || (isChecking && value == "0"))
        {
            // The value is the true expiry time; 0 marks a key written while most clocks were wrong.
            var ttlMs = world.Random.Next(100, 4000);
            var due = (isChecking ? world.UnixMs + ttlMs : 0).ToString(CultureInfo.InvariantCulture);
            var isAbsolute = isChecking && world.Random.Next(2) == 0;
            var command = new SimCommand(key, due, false, (isAbsolute ? world.UnixMs : leader.TimeMs) + ttlMs);
            leader.ProposeTimed(ShardEntryCodec.Command(segment, command.Encode()));
            return;
        }

        var lateMs = value == "0" ? 0 : world.UnixMs - long.Parse(value, CultureInfo.InvariantCulture);
        leader.ProposeTimed(ShardEntryCodec.Expire(segment, Encoding.UTF8.GetBytes(key)), applied =>
        {
            if (applied == true && !isVoid && lateMs > BoundMs && SimExecutor.Look(leader.Machine!.Segment(segment), key) == value)
            {
                throw new SimulationFailedException(Invariant.NoLateExpiry, $"Key {key} survived a check {lateMs} ms after its expiry.");
            }
        });
    }

    private void CheckRemovals()
    {
        foreach (var (key, segment) in world.ExpiringKeys)
        {
            if (world.Reference.Machines.Values.FirstOrDefault(m => m.Segment(segment).State == SegmentState.Owned) is not { } owner)
            {
                continue;
            }

            if (SimExecutor.Look(owner.Segment(segment), key) is { } value)
            {
                live[key] = long.Parse(value, CultureInfo.InvariantCulture);
            }
            else if (live.Remove(key, out var due) && due != 0)
            {
                Checked += due - world.UnixMs <= BoundMs ? 1
                    : throw new SimulationFailedException(Invariant.NoEarlyExpiry, $"Key {key} expired {due - world.UnixMs} ms early.");
            }
        }
    }
}
