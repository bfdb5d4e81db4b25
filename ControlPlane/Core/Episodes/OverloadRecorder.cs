using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Episodes;

/// <summary>Keeps the <see cref="OverloadRecord"/>: it notes what is predicted, and judges that by the measurements.</summary>
internal static class OverloadRecorder
{
    private const int KeptDays = 28, MaxEntries = 400;

    /// <summary>A prediction holds within this time of its overload. It is also the lead with which an overload is foreseen.</summary>
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    /// <summary>The precision of the record. A finer one would be stored with every measurement.</summary>
    private static readonly TimeSpan Grain = TimeSpan.FromMinutes(10);

    /// <summary>The same instance if nothing has changed.</summary>
    /// <param name="hasNewForecast">Only then are new predictions noted.</param>
    public static OverloadRecord Next(OverloadRecord? record, ScoreBoard board, EpisodeLog episodes, bool hasNewForecast)
    {
        var now = board.MadeAt;
        record ??= new(now, [], []);
        var (predictions, overloads) = (new List<OverloadPrediction>(), record.Overloads.ToList());
        foreach (var episode in episodes.Open.Where(episode => episode is { IsOfNodeCpu: true, IsOver: true, WasFelt: true }))
        {
            Note(overloads, record.Predictions, episode.Subject, episode.BeganAt, now);
        }

        foreach (var known in record.Predictions)
        {
            var outcome = known.IsOpen ? Judge(known, board) : known.Outcome;
            if (outcome == PredictionOutcome.Prevented && known.IsOpen)
            {
                Note(overloads, record.Predictions, known.Node, now, now);
            }

            // A time that was not measured proves nothing.
            if (outcome != PredictionOutcome.Pending || now <= known.At + Hour)
            {
                var judged = known with { Outcome = outcome };
                predictions.Add(judged.IsOpen || !known.IsOpen ? judged : judged with { Led = [], Followed = [] });
            }
        }

        predictions.AddRange(hasNewForecast ? [.. NewPredictions(board, predictions, overloads)] : []);
        var isSame = predictions.SequenceEqual(record.Predictions) && overloads.SequenceEqual(record.Overloads);
        var isCurrent = now - record.Since < TimeSpan.FromDays(KeptDays + 1);
        return isSame && isCurrent ? record : Trimmed(new(record.Since, predictions, overloads), now);
    }

    private static OverloadRecord Trimmed(OverloadRecord record, DateTimeOffset now)
    {
        var since = record.Predictions.SkipLast(MaxEntries).Select(prediction => prediction.MadeAt.AddTicks(1))
            .Concat(record.Overloads.SkipLast(MaxEntries).Select(overload => overload.BeganAt.AddTicks(1)))
            .Concat([record.Since, now.AddDays(-KeptDays)]).Max();
        return new(
            since, [.. record.Predictions.Where(prediction => prediction.MadeAt >= since)],
            [.. record.Overloads.Where(overload => overload.Until >= since).TakeLast(MaxEntries)]);
    }

    private static void Note(
        List<RecordedOverload> overloads, IReadOnlyList<OverloadPrediction> predictions, string node, DateTimeOffset beganAt,
        DateTimeOffset now)
    {
        var index = overloads.FindLastIndex(overload => overload.Node == node && beganAt - overload.Until <= Hour);
        if (index < 0)
        {
            bool Foresaw(OverloadPrediction prediction) => IsAbout(prediction, node, beganAt) && beganAt - prediction.MadeAt >= Hour;
            overloads.Add(new(node, beganAt, now, predictions.Any(Foresaw)));
        }
        else if (now - overloads[index].Until >= Grain)
        {
            overloads[index] = overloads[index] with { Until = now };
        }
    }

    private static bool IsAbout(OverloadPrediction prediction, string node, DateTimeOffset at) =>
        prediction.Node == node && (prediction.At - at).Duration() <= Hour;

    private static PredictionOutcome Judge(OverloadPrediction prediction, ScoreBoard board)
    {
        var late = board.MadeAt - prediction.At;
        if (late > Hour && prediction.Outcome == PredictionOutcome.Overdue)
        {
            return PredictionOutcome.DidNotCome;
        }

        var node = board.Members.FirstOrDefault(member => member.Member.Name == prediction.Node);
        if (late.Duration() > Hour || node is not { Alive: true, Use: { } use })
        {
            return prediction.Outcome;
        }

        var limit = board.ComfortZone * node.Member.Capacity.CpuMillicores;
        if (use.CpuMillicores > limit || board.OverNow.Contains(prediction.Node))
        {
            return PredictionOutcome.Came;
        }

        double Load(LoadRole role, int[] segments) => segments.Sum(segment => (double)(board.Measured.Of(role, segment) ?? 0));
        var unmoved = node.BaseMillicores + Load(LoadRole.Lead, prediction.Led) + Load(LoadRole.Follow, prediction.Followed);
        if (unmoved > limit && !prediction.Led.SequenceEqual(Carried(board, node, LoadRole.Lead)))
        {
            return PredictionOutcome.Prevented;
        }

        return late >= TimeSpan.Zero && late <= 2 * Grain ? PredictionOutcome.Overdue : prediction.Outcome;
    }

    private static IEnumerable<OverloadPrediction> NewPredictions(
        ScoreBoard board, List<OverloadPrediction> known, List<RecordedOverload> overloads)
    {
        if (board.Reactive is not null || board.Nodes.All(node => node.CrossesAt is null))
        {
            yield break;
        }

        foreach (var (node, score) in board.Members.Zip(board.Likely().Nodes))
        {
            var name = node.Member.Name;
            var isCalm = !board.OverNow.Contains(name) && !overloads.Exists(past => past.Node == name && board.MadeAt - past.Until <= Hour);
            if (isCalm && score.CrossesAt is { } at && !known.Exists(other => IsAbout(other, name, at)))
            {
                yield return new(name, board.MadeAt, at, Carried(board, node, LoadRole.Lead), Carried(board, node, LoadRole.Follow));
            }
        }
    }

    private static int[] Carried(ScoreBoard board, MemberLoad node, LoadRole role) =>
    [
        .. Placement.Hosted(board.Map, Placement.Alive(board.Members))[node.Member.Id]
            .Where(held => held.Role == role).Select(held => held.Segment).Order(),
    ];
}
