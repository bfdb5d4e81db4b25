using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;

namespace ShardConsole.ControlPlane.Core.Planning.Checks;

/// <summary>The moves of a scale-in save no harm, so they are judged by the limits of their targets.</summary>
internal static class DrainReview
{
    /// <param name="after">The placement with the moves that have not started.</param>
    public static Dictionary<Change, Objection> Of(Evaluation after, PlanBasis basis)
    {
        var (now, objections) = (after.Model.Input.Now, new Dictionary<Change, Objection>());

        // The last move that adds to an overloaded target goes first, since those before it may fit.
        while (FirstHarm(after, after.Model.Field.StepsBefore(now + basis.Ahead)) is { } harm)
        {
            bool Adds(Change change) => after.With([change.Reversed]).Scores(harm.Subject)[harm.Step] < harm.Score - 1e-9;
            var last = after.Changes.Reverse().Where(Adds).Append(after.Changes[^1]).First();
            objections[last] = new Objection(ObjectionKind.Harmful, Words.WouldReach(harm, now));
            after = after.With([last.Reversed]);
        }

        return objections;
    }

    private static Harm? FirstHarm(Evaluation after, int steps) => (
        from subject in after.Changes.SelectMany(change => after.Model.SourcesOf(change.Reversed)).Distinct()
        from step in Enumerable.Range(0, steps)
        let score = after.Scores(subject)[step]
        where after.Likely(subject, step) > subject.Limit && score > after.Baseline.Scores(subject)[step] + 1e-6
        select (Harm?)new Harm(subject, step, score)).FirstOrDefault();
}
