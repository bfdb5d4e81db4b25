using System.Globalization;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.WrongForecasts;

/// <summary>A forecast never does worse than reacting, however wrong it is. Each case runs with its knowledge and with none.</summary>
public sealed class WrongForecastTests(ITestOutputHelper output)
{
    /// <summary>Drawn cases that failed once, shrunk.</summary>
    private static readonly Dictionary<string, PeakCase> Fixed = new()
    {
        ["twice too high"] = new() { Height = 1.7, Told = 2 },
        ["the wrong tenants, too high to fit"] =
            new() { Nodes = 8, Quiet = 0.41, Height = 3.45, Skew = 0.45, Minutes = 18, Told = 1.92, LateMinutes = 6, WrongTenants = true },
        ["tenants of half a node"] = new() { Nodes = 12, Quiet = 0.18, Height = 6.98, Minutes = 15, RampMinutes = 10, Told = 0.81 },
        ["three heavy tenants on a node"] = new() { Nodes = 10, Quiet = 0.3, Height = 5.24, Minutes = 13, Told = 0.68 },
        ["every target is full by the forecast"] =
            new() { Nodes = 8, Quiet = 0.17, Height = 4.63, Minutes = 29, Told = 1.43, LateMinutes = -18, WrongTenants = true },
    };

    public static TheoryData<string> Names => [.. Fixed.Keys];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(Variable("FIRST") ?? 1, Variable("CASES") ?? 3)];

    [Theory]
    [Trait("Tier", "Slow")]
    [MemberData(nameof(Names))]
    [Trait("Job", "Long")]
    public async Task A_case_that_failed_once_holds(string name)
    {
        var (broken, report) = await RunAsync(Fixed[name]);

        Assert.True(broken.Count == 0, $"{string.Join("; ", broken)}\n{report}");
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [MemberData(nameof(Seeds))]
    [Trait("Job", "Long")]
    public async Task A_drawn_case_holds(int seed)
    {
        var drawn = PeakCase.Draw(seed);

        var (broken, report) = await RunAsync(drawn);

        if (broken.Count > 0)
        {
            Assert.Fail($"Seed {seed}: {string.Join("; ", broken)}\nShrunk, for the fixed cases: {await ShrinkAsync(drawn)}\n{report}");
        }
    }

    private static int? Variable(string name) =>
        Environment.GetEnvironmentVariable($"SHARDCONSOLE_SOAK_LOOP_{name}") is { } text
            ? int.Parse(text, CultureInfo.InvariantCulture) : null;

    private static async Task<RunLog> PlayAsync(Scenario scenario)
    {
        using var runner = new ScenarioRunner(scenario);
        return await runner.RunAsync();
    }

    // A saturated node hides its demand, so a high peak takes several plans. A ramp takes up to one a minute.
    private static IEnumerable<string> Violations(PeakCase peak, RunLog run, string name)
    {
        var mostPlans = 6 + (2 * Math.Log2(peak.Height / peak.Quiet)) + peak.RampMinutes;
        (bool Holds, string Otherwise)[] properties =
        [
            (run.LongestWaitSeconds <= 120 || !peak.Fits(), $"a node stayed saturated for {run.LongestWaitSeconds} s beyond the copy time"),
            (run.Executed <= mostPlans, $"{run.Executed} plans were executed, more than {mostPlans:0.#}"),
            (!run.ReturnedSegments.Any(), $"segments {string.Join(", ", run.ReturnedSegments)} went back and forth"),
            (Expectation.NoFailedPlan.Holds(run), "a plan failed"),
            (Expectation.NoMiss.Holds(run), "a wrong forecast was reported as a missed promise"),
        ];
        return properties.Where(property => !property.Holds).Select(property => $"{name}, {property.Otherwise}");
    }

    private async Task<(List<string> Broken, string Report)> RunAsync(PeakCase peak)
    {
        var (told, surprised) = (await PlayAsync(peak.ToScenario(isTold: true)), await PlayAsync(peak.ToScenario(isTold: false)));
        List<string> broken = [.. Violations(peak, told, "with the knowledge"), .. Violations(peak, surprised, "as a surprise")];
        if (told.SaturatedSeconds > surprised.SaturatedSeconds + 60)
        {
            broken.Add($"saturated for {told.SaturatedSeconds} s with the knowledge, and {surprised.SaturatedSeconds} s without");
        }

        output.WriteLine(
            $"CASE fits={peak.Fits()} saturated_s={told.SaturatedSeconds}/{surprised.SaturatedSeconds} "
            + $"plans={told.Executed}/{surprised.Executed} {peak}");
        return (broken, $"{peak}\nWith the knowledge: {told.Figures}\n{told}\nAs a surprise: {surprised.Figures}\n{surprised}");
    }

    private async Task<PeakCase> ShrinkAsync(PeakCase failing)
    {
        foreach (var simpler in failing.Simpler())
        {
            if ((await RunAsync(simpler)).Broken.Count > 0)
            {
                return await ShrinkAsync(simpler);
            }
        }

        return failing;
    }
}
