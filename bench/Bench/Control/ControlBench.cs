using System.CommandLine;
using System.Text.Json;
using ShardConsole.Unit.ControlPlane.WholeLoop.Control;

namespace ShardConsole.Bench.Control;

/// <summary>Judges when and what the product moves. The method is described in docs/reference/benchmark-methods.md.</summary>
internal static class ControlBench
{
    private const string Ours = "ours", Idle = "no moves", Plain = "plain rule", Best = "hindsight", Earlier = "earlier commit";

    /// <summary>Added to each case's score, so that a ratio of two harmless results weighs little.</summary>
    private const double Floor = 30;

    public static Command Create()
    {
        var cases = Given.Whole("--cases", 300, "The number of seeds");
        var only = Given.Only("The even seeds, for tuning, or the odd ones, which are set aside", "tuning", "aside");
        var trace = new Option<int?>("--trace") { Description = "Run one seed, and print its polls and plans" };
        var save = new Option<string?>("--save") { Description = "Write the product's scores to this file" };
        var earlier = new Option<FileInfo>("--earlier") { Description = "The saved scores of another commit" }.AcceptExistingOnly();
        var cache = new Option<string?>("--cache") { Description = "Keep the trained forecasts in this folder for later runs" };
        var command = new Command("control", "The whole loop in seeded overloads, beside no moves, a plain rule and hindsight.")
        {
            cases, only, trace, save, earlier, cache,
        };
        command.SetAction(async (given, cancellation) =>
        {
            var seeds = Enumerable.Range(0, given.GetValue(cases)).Where(seed => HalfOf(seed) == (given.GetValue(only) ?? HalfOf(seed)));
            var rows = (given.GetValue(trace) is { } one ? [one] : seeds).Select(seed => new Row(ControlCase.Draw(seed), [])).ToList();
            var runs = new ProductRuns(given.GetValue(cache) ?? Peer.Folder);

            // A run waits for its database and for the compute threads.
            var parallel =
                new ParallelOptions { MaxDegreeOfParallelism = 3 * Environment.ProcessorCount, CancellationToken = cancellation };

            // A long run that starts last would leave a core idle.
            var longestFirst = rows.OrderByDescending(row => row.Case.End * row.Case.Cluster.Owners.Length);
            await Parallel.ForEachAsync(longestFirst, parallel, async (row, _) =>
            {
                row.Scores[Ours] = await runs.RunAsync(row.Case, traces: given.GetValue(trace) is not null);
                AddOthers(row);
            });
            if (given.GetValue(save) is { } path)
            {
                File.WriteAllText(path, JsonSerializer.Serialize(rows.ToDictionary(row => row.Case.Seed, row => row.Scores[Ours])));
            }

            AddEarlier(rows, given.GetValue(earlier));
            rows.GroupBy(row => HalfOf(row.Case.Seed)).ToList().ForEach(half => Print(half.Key, [.. half]));
        });
        return command;
    }

    private static string HalfOf(int seed) => seed % 2 == 0 ? "tuning" : "aside";

    private static void AddOthers(Row row)
    {
        ControlScore Play(Func<ControlWorld, Action> policy)
        {
            var world = new ControlWorld(row.Case);
            var poll = policy(world);
            while (world.TryStep())
            {
                if (world.IsPolled)
                {
                    poll();
                }
            }

            return world.Score;
        }

        var (idle, plain) = (row.Scores[Idle], row.Scores[Plain]) = (Play(_ => () => { }), Play(world => new PlainRule(world).Poll));
        ControlScore Foreseeing(int changes) => Play(world => new Hindsight(row.Case, world, changes).Poll);
        ControlScore[] known = [idle, plain, Foreseeing(2), Foreseeing(16)];
        row.Scores[Best] = known.MinBy(score => score.Total);
    }

    private static void AddEarlier(List<Row> rows, FileInfo? file)
    {
        var saved = file is null ? [] : JsonSerializer.Deserialize<Dictionary<int, ControlScore>>(File.ReadAllText(file.FullName))!;
        if (rows.TrueForAll(row => saved.ContainsKey(row.Case.Seed)))
        {
            rows.ForEach(row => row.Scores[Earlier] = saved[row.Case.Seed]);
            return;
        }

        Console.WriteLine("There are no earlier scores for these seeds. bench/score-commit makes them.");
    }

    private static void Print(string half, List<Row> rows)
    {
        double Mean(Func<Row, double> value) => Math.Exp(rows.Average(row => Math.Log(value(row))));
        double Score(string policy) => Mean(row => row.Ratio(policy, Best));
        int Worse(string policy) => rows.Count(row => row.Ratio(policy, Idle) > 1.1);
        Console.WriteLine($"\n{rows.Count} seeds, {half}");
        Console.WriteLine($"{"",-16}{"score",7}{"harm",9}{"typical",9}{"GB",7}{"moves",7}  worse than no moves");
        foreach (var policy in rows[0].Scores.Keys)
        {
            var scores = rows.ConvertAll(row => row.Scores[policy]);
            Console.WriteLine(
                $"{policy,-16}{Score(policy),7:0.000}{scores.Sum(s => s.Harm),9:0}"
                + $"{Mean(row => row.Scores[policy].Harm + Floor) - Floor,9:0.0}"
                + $"{scores.Sum(s => s.Bytes) / 1e9,7:0.0}{scores.Sum(s => s.Moves),7}{Worse(policy),5}");
        }

        Console.WriteLine($"\nHarm by the first rise: {string.Join(", ", rows[0].Scores.Keys)}");
        foreach (var kind in rows.GroupBy(row => row.Case.Rises[0].On).OrderBy(kind => kind.Key))
        {
            var sums = rows[0].Scores.Keys.Select(policy => $"{kind.Sum(row => row.Scores[policy].Harm),9:0}");
            Console.WriteLine($"{kind.Key,-16}{string.Concat(sums)}");
        }

        Console.WriteLine($"\nThe worst cases: seed, and the scores of {string.Join(", ", rows[0].Scores.Keys)}");
        foreach (var row in rows.OrderByDescending(row => row.Ratio(Ours, Best)).Take(10))
        {
            Console.WriteLine($"{row.Case.Seed,4}{string.Concat(row.Scores.Values.Select(score => $"{score.Total,7:0}"))}  {row.Case}");
        }

        Console.WriteLine(
            $"RESULT control seeds={half} score={Score(Ours):0.000} plain={Score(Plain):0.000} worse_than_no_moves={Worse(Ours)}");
    }

    private sealed record Row(ControlCase Case, Dictionary<string, ControlScore> Scores)
    {
        public double Ratio(string policy, string other) => (Scores[policy].Total + Floor) / (Scores[other].Total + Floor);
    }
}
