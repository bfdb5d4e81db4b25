namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class ThrottledSplitTests
{
    [Theory]
    [InlineData(200_000)]
    [InlineData(600_000)]
    public void Costly_commands_after_a_bulk_load_are_not_taken_for_stalls(int busyMicros)
    {
        var server = new MeteredServer();
        var slots = Enumerable.Range(0, 16).ToList();
        slots.ForEach(slot => server.Run("set", 1000, 1000, slot, requestBytes: 10_000));
        server.Add("eventloop_duration_sum", 0).Poll();
        server.Add("eventloop_duration_sum", busyMicros);
        slots.ForEach(slot => server.Run("lpos", 6, 12_000, slot).Trips(6));

        Assert.InRange(server.Poll()!.Polled!.Slots.Sum(slot => slot.Millicores), 36, 40);
    }

    [Theory]
    [InlineData(7, 1, 1.05)]
    [InlineData(40, 15, 40)]
    public void Stalls_do_not_set_equal_slots_apart_but_a_costly_slot_stands_out(int stallsOfFirst, double least, double most)
    {
        var server = new MeteredServer();
        server.Poll();
        foreach (var (slot, stalls) in new[] { stallsOfFirst, 2, 5, 3, 2, 6, 4, 3 }.Index())
        {
            // The server's clock runs on during a stall, and its CPU time does not.
            server.Run("lpos", 25, 100_000 * stalls, slot).Trips(25).Add("stalls", stalls, -85_000 * stalls);
        }

        var loads = server.Poll()!.Polled!.Slots.Take(8).Select(slot => slot.Millicores).ToList();

        Assert.InRange(loads.Max() / loads.Min(), least, most);
    }
}
