namespace ShardConsole.ControlPlane.Core.Forecasting.Cycles;

/// <summary>
/// A period of one series other than the day and the week, with the settings that predict it best. Its shape is not stored:
/// <see cref="CycleLayer"/> derives it from the series' values.
/// </summary>
/// <param name="Period">In steps, at least 2. It need not be a whole number.</param>
/// <param name="Since">Number of the step at which the cycle began.</param>
internal sealed record Cycle(double Period, long Since)
{
    /// <summary>Cycles that one series can have.</summary>
    public const int MaxPerSeries = 3;

    /// <summary>Memory of one instance.</summary>
    public const int SizeBytes = 64;

    /// <summary>Relative difference up to which two estimates are the same period.</summary>
    private const double Tolerance = 0.03;

    /// <summary>Repetitions that the profile averages. Few follow a changing shape; many suppress noise.</summary>
    public int Depth { get; init; } = RepetitionFilter.MaxDepth;

    /// <summary>Width of the moving average over the profile, in steps. Odd; 1 keeps sharp edges.</summary>
    public int Smoothing { get; init; } = 1;

    /// <summary>Profile values below this size are noise and count as 0.</summary>
    public float NoiseFloor { get; init; }

    /// <summary>Whether the cycle scales the load instead of adding to it.</summary>
    public bool IsMultiplicative { get; init; }

    /// <summary>Whether only repetitions that lie nearly a whole number of steps away are averaged.</summary>
    public bool IsAligned { get; init; }

    /// <summary>Share of the variance around the series' level that the cycle explains out of sample, 0..1.</summary>
    public float Strength { get; init; }

    /// <summary>Whether two periods are estimates of the same one.</summary>
    public static bool IsSame(double period, double other) => Math.Abs(period - other) <= Tolerance * Math.Min(period, other);

    /// <summary>Reads what <see cref="Write"/> wrote.</summary>
    /// <exception cref="InvalidDataException">A value is out of range.</exception>
    public static Cycle Read(BinaryReader reader, int maxPeriod)
    {
        var cycle = new Cycle(reader.ReadDouble(), reader.ReadInt64())
        {
            Depth = reader.ReadInt32(),
            Smoothing = reader.ReadInt32(),
            NoiseFloor = reader.ReadSingle(),
            IsMultiplicative = reader.ReadBoolean(),
            IsAligned = reader.ReadBoolean(),
            Strength = reader.ReadSingle(),
        };
        var isValid = cycle is { Period: >= 2, Depth: >= 1 and <= RepetitionFilter.MaxDepth, Smoothing: >= 1 }
            && cycle.Period <= maxPeriod && cycle.Smoothing <= cycle.Period;
        return isValid ? cycle : throw new InvalidDataException($"A stored cycle is out of range: {cycle}.");
    }

    /// <summary>Persisted: changing the layout needs a new format version.</summary>
    public void Write(BinaryWriter writer)
    {
        writer.Write(Period);
        writer.Write(Since);
        writer.Write(Depth);
        writer.Write(Smoothing);
        writer.Write(NoiseFloor);
        writer.Write(IsMultiplicative);
        writer.Write(IsAligned);
        writer.Write(Strength);
    }
}
