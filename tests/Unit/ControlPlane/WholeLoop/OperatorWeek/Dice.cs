namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek;

internal static class Dice
{
    public static bool Chance(this Random random, double probability) => random.NextDouble() < probability;

    public static T Pick<T>(this Random random, params IReadOnlyList<T> choices) => choices[random.Next(choices.Count)];

    public static List<T> Some<T>(this Random random, IEnumerable<T> choices, int count) =>
        [.. choices.OrderBy(_ => random.Next()).Take(count)];

    public static Task MaybeAsync(this Random random, double probability, Func<Task> action) =>
        random.Chance(probability) ? action() : Task.CompletedTask;

    /// <summary>Runs one of the actions, each as often as its weight says.</summary>
    public static Task OneOfAsync(this Random random, params (int Weight, Func<Task> Run)[] actions) =>
        random.Pick([.. actions.SelectMany(action => Enumerable.Repeat(action.Run, action.Weight))])();
}
