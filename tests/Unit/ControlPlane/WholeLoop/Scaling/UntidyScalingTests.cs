using System.Globalization;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

/// <summary>Scaling neither flaps, nor overloads the cluster by shrinking, nor piles up servers, whatever goes wrong around it.</summary>
[Trait("Tier", "Slow")]
public sealed class UntidyScalingTests(ITestOutputHelper output)
{
    /// <summary>The time in which an operator approves what no policy does.</summary>
    private static readonly TimeSpan Reaction = TimeSpan.FromMinutes(15);

    public static TheoryData<int> Seeds => [.. Enumerable.Range(Variable("FIRST") ?? 1, Variable("CASES") ?? 1)];

    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait("Job", "Long")]
    public async Task A_drawn_day_holds(int seed)
    {
        var day = UntidyDay.Draw(seed);
        await using var loop = await ScalingLoop.StartAsync(day.Setup);
        AutoApplyPolicy policy = new("usual", Enabled: true, MaxMoves: 40, MaxBytes: 2_000_000_000, day.MinConfidence, MinGainMinutes: 1);
        await loop.ChangeAsync(values => values with { Policies = [policy] });
        var sizes = new List<int>();
        for (var minute = 0; minute < UntidyDay.Minutes; minute++)
        {
            var silent = UntidyDay.Holds(day.Silence, minute) ? loop.Fleet.Members[1].Id : default;
            (loop.IsSilent, loop.Servers.Fault) = (node => node == silent, UntidyDay.Holds(day.Fault, minute) ? "No quota." : null);
            await loop.RunAsync(TimeSpan.FromMinutes(1));
            await OperateAsync(loop, UntidyDay.Holds(day.Refusal, minute));
            sizes.Add(loop.Fleet.Members.Count);
        }

        await loop.RunAsync(TimeSpan.FromHours(1), () => loop.Active is null);

        var resizes = (await loop.PlansAsync()).Where(plan => plan.Resize is not null).Reverse().ToList();
        var report = $"{day}\n{string.Join('\n', resizes.Select(plan => $"{plan.MadeAt:HH:mm} {plan.State} {plan.Reason} {plan.Drift}"))}";
        output.WriteLine($"CASE servers={sizes.Min()}..{sizes.Max()} overload_min={loop.Minutes.Count(m => m.IsOverloaded)} {report}");
        var broken = Violations(day, loop, sizes, resizes.FindAll(plan => plan.State == PlanState.Done)).ToList();
        Assert.True(broken.Count == 0, $"{string.Join("; ", broken)}\n{report}");
    }

    private static int? Variable(string name) =>
        Environment.GetEnvironmentVariable($"SHARDCONSOLE_SOAK_LOOP_{name}") is { } text
            ? int.Parse(text, CultureInfo.InvariantCulture) : null;

    private static async Task OperateAsync(ScalingLoop loop, bool refuses)
    {
        var desk = loop.Plane.Get<IPlanDesk>();
        foreach (var plan in (await loop.PlansAsync()).Where(plan => plan.Resize is not null))
        {
            await (plan.State switch
            {
                PlanState.Proposed when refuses => desk.RejectAsync(plan.Id, null, "ann", "not now", default),
                PlanState.Running when refuses => desk.StopAsync(plan.Id, null, "ann", "not now", default),
                PlanState.Proposed when !(plan.StartAt > loop.Now) && loop.Now - plan.MadeAt >= Reaction =>
                    desk.ApproveAsync(plan.Id, null, null, "ann", "", default),
                _ => Task.CompletedTask,
            });
        }
    }

    private static IEnumerable<string> Violations(UntidyDay day, ScalingLoop loop, List<int> sizes, List<PlanSummary> done)
    {
        // A scale-out may follow a scale-in only for the daily rise.
        foreach (var (first, next) in done.Zip(done.Skip(1)).Where(pair => pair is { First.Resize.Change: < 0, Second.Resize.Change: > 0 }))
        {
            if (next.MadeAt - first.MadeAt < TimeSpan.FromMinutes(30)
                || day.Usual(next.MadeAt.AddMinutes(75)) < 1.05 * day.Usual(first.MadeAt))
            {
                yield return $"the scale-in of {first.MadeAt:HH:mm} was undone at {next.MadeAt:HH:mm}";
            }
        }

        // Within the lead time of a scale-out after it, only the scale-in itself can be the cause.
        var shrunk = Enumerable.Range(1, sizes.Count - 1).Where(minute => sizes[minute] < sizes[minute - 1]).ToList();
        foreach (var minute in shrunk.Where(at => done.Exists(plan => plan.Resize!.Change < 0 && plan.Resize.To == sizes[at])))
        {
            if (loop.Minutes.Skip(minute - 2).Take(20).FirstOrDefault(m => m.IsOverloaded) is { IsOverloaded: true } overload)
            {
                yield return $"a scale-in overloaded a primary at {overload.At:HH:mm}";
            }
        }

        var enough = Math.Max(day.Setup.Primaries, Math.Ceiling(1.15 * day.Peak * (1 + day.Noise) / 660) + 1);
        if (loop.Minutes.Max(minute => minute.Servers) is var most && (most > enough || loop.Servers.Paid != loop.Fleet.Members.Count))
        {
            yield return $"up to {most} servers ran where {enough} are plenty, and {loop.Servers.Paid} are left for {sizes[^1]} members";
        }

        if (day.Outage is { } outage && sizes[outage.End.Value] < sizes[outage.Start.Value + 4])
        {
            yield return "it shrank during the outage";
        }
    }
}
