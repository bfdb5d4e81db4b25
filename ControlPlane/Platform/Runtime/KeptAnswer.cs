namespace ShardConsole.ControlPlane.Platform.Runtime;

/// <summary>
/// An answer that many browsers ask for at the same moment and that is made once for all of them: kept while what it is made of is the same, and for
/// <paramref name="most"/> at most, since load also changes in place. Safe for concurrent use; two who ask at once may both make it.
/// </summary>
internal sealed class KeptAnswer<T>(TimeProvider time, TimeSpan most)
    where T : class
{
    private volatile Kept? kept;

    /// <summary>The kept answer, or a new one.</summary>
    /// <param name="sources">What it is made of, compared by identity.</param>
    public T Get(object?[] sources, Func<T> make)
    {
        if (kept is { } old && time.GetElapsedTime(old.At) < most && old.Sources.AsSpan().SequenceEqual(sources, ReferenceEqualityComparer.Instance))
        {
            return old.Answer;
        }

        var answer = make();
        kept = new Kept(answer, sources, time.GetTimestamp());
        return answer;
    }

    /// <summary>Forgets the answer: a failed one helps nobody.</summary>
    public void Forget() => kept = null;

    private sealed record Kept(T Answer, object?[] Sources, long At);
}
