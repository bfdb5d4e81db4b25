namespace ShardConsole.Bench.Weeks;

/// <summary>Prints the product's scores beside those of its peers and of an earlier commit.</summary>
internal sealed class WeeksReport(IReadOnlyDictionary<string, WeekScore> ours, IReadOnlyDictionary<string, WeekScore> earlier)
{
    public static string KeyOf(WeekCase week, Way way) => $"{week.Name} {way}";

    public void Print(List<WeekCase> cases)
    {
        var rows = cases.AsParallel().AsOrdered().Select(week => (Week: week, Scores: ScoresOf(week))).ToList();
        foreach (var half in rows.GroupBy(row => row.Week.Seed % 2 == 0 ? "tuning" : "aside"))
        {
            var policies = half.First().Scores.Keys.Where(policy => half.All(row => row.Scores.ContainsKey(policy))).ToList();
            Console.WriteLine($"\nHarm (moves) in the cases {half.Key}\n{"",-26}{string.Concat(policies.Select(name => $"{name,18}"))}");
            foreach (var (week, scores) in half)
            {
                var cells = policies.Select(policy => $"{scores[policy].Harm:0} ({scores[policy].Moves})".PadLeft(18));
                Console.WriteLine($"{week.Name,-26}{string.Concat(cells)}");
            }

            PrintSums(half.Key, policies, [.. half.Select(row => row.Scores)]);
            foreach (var trace in half.GroupBy(row => row.Week.Name.Split('/')[0], row => row.Scores))
            {
                foreach (var policy in policies.Where(policy => policy.EndsWith("watching", StringComparison.Ordinal)))
                {
                    PrintPredictions($"{trace.Key}, {policy}", [.. trace.Select(scores => scores[policy])]);
                }
            }
        }
    }

    private static void PrintPredictions(string name, List<WeekScore> scores) => Console.WriteLine(
        $"{name}: {scores.Sum(s => s.CameTrue)} of {scores.Sum(s => s.Predicted)} predicted overloads came; "
        + $"{scores.Sum(s => s.Foreseen)} of {scores.Sum(s => s.Peaks)} peaks above 85 % were foreseen an hour ahead, "
        + $"and {scores.Sum(s => s.Warned)} with risks");

    private static void PrintSums(string half, List<string> policies, List<Dictionary<string, WeekScore>> rows)
    {
        double Harm(string policy) => rows.Sum(row => row[policy].Harm - row[Peers.Hindsight].Harm);
        Console.WriteLine(
            $"\n{"",-18}{"harm above hindsight",21}{"min > 85 %",12}{"moves",7}{"transfers",11}{"GB",7}"
            + $"{"proposals a day",17}{"at most",9}{"median life, min",18}");
        foreach (var policy in policies)
        {
            var scores = rows.ConvertAll(row => row[policy]);
            var lives = scores.SelectMany(score => score.Lives).Order().ToList();
            Console.WriteLine(
                $"{policy,-18}{Harm(policy),21:0}{scores.Sum(s => s.HotMinutes),12:0}{scores.Sum(s => s.Moves),7}"
                + $"{scores.Sum(s => s.Transfers),11}{scores.Sum(s => s.Bytes) / 1e9,7:0.0}{lives.Count / 7.0 / rows.Count,17:0.0}"
                + $"{scores.Max(s => s.Lives.Count) / 7.0,9:0.0}{lives.ElementAtOrDefault(lives.Count / 2),18:0}");
        }

        Console.WriteLine($"RESULT weeks salts={half} {string.Join(' ', policies.Select(p => $"{p.Replace(' ', '_')}={Harm(p):0}"))}");
    }

    private Dictionary<string, WeekScore> ScoresOf(WeekCase week)
    {
        var scores = Peers.Play(week);
        foreach (var way in Enum.GetValues<Way>())
        {
            foreach (var (prefix, source) in new[] { ("", ours), ("earlier ", earlier) })
            {
                if (source.TryGetValue(KeyOf(week, way), out var score))
                {
                    scores[prefix + way.ToString().ToLowerInvariant()] = score;
                }
            }
        }

        return scores;
    }
}
