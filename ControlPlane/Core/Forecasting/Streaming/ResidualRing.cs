namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>Reads the ring of a series' errors at one grid horizon, newest first. An error's age counts slots.</summary>
internal readonly ref struct ResidualRing
{
    private readonly ReadOnlySpan<Half> ring;
    private readonly int newest;

    /// <param name="ring">The horizon's part of <see cref="SeriesState.Residuals"/>, or a filtered copy of it.</param>
    public ResidualRing(SeriesState state, int g, ReadOnlySpan<Half> ring)
    {
        var (every, kept) = (state.Cadence.ResidualEvery[g], state.Cadence.ResidualKept[g]);
        var last = (state.First + state.Length - 1) / every;
        this.ring = ring[..kept];
        (newest, Ages) = ((int)(last % kept), (int)Math.Clamp(last - (Math.Max(0, state.First) / every) + 1, 0, kept));
    }

    /// <summary>The number of slots that the series has reached.</summary>
    public int Ages { get; }

    /// <summary>NaN if there is no error of this age.</summary>
    public float this[int age] => age < Ages ? (float)At(age) : float.NaN;

    public static ResidualRing Of(SeriesState state, int g) => new(state, g, state.Residuals.AsSpan(state.Cadence.ResidualAt[g]));

    /// <summary>The errors that there are as items of <see cref="Ranks"/>, tagged with their age.</summary>
    /// <param name="buffer">At least <see cref="Ages"/> long.</param>
    public Span<uint> Items(Span<uint> buffer)
    {
        var count = 0;
        for (var age = 0; age < Ages; age++)
        {
            var error = At(age);
            buffer[count] = Ranks.Item(error, age);
            count += Half.IsFinite(error) ? 1 : 0;
        }

        return buffer[..count];
    }

    private Half At(int age) => ring[age <= newest ? newest - age : newest - age + ring.Length];
}
