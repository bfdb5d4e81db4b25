namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>The stages around the ensemble, in the order in which they run. The ablation benchmark skips each in turn.</summary>
[Flags]
internal enum ForecastStage
{
    None = 0,
    Cycles = 1 << 0,
    GrowthLimit = 1 << 1,
    UnusualStretches = 1 << 2,
    OrdinaryErrors = 1 << 3,
    YoungBias = 1 << 4,
    PassingPeaks = 1 << 5,
    UsualShape = 1 << 6,
    PossiblePeaks = 1 << 7,
    RecordCeiling = 1 << 8,
    FirstDay = 1 << 9,
}
