using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Administration.Settings;

/// <summary>The options that the program was started with: what holds where no version of the settings says otherwise.</summary>
internal sealed record SettingsStart(ScoringOptions Scoring, PlanningOptions Planning, ApprovalOptions Approval, RolloutOptions Rollout, ForecastOptions Forecasting, ScalingOptions? Scaling = null)
{
    private static readonly ScalingOptions Unscaled = new();
    private static readonly AutoApplyPolicy First = new("small moves", false, 5, 1_000_000_000, 0.8, 5);

    /// <summary>The same as settings. There is one policy to begin with, and it is off.</summary>
    public SettingsValues Values { get; init; } = new()
    {
        ThresholdMillicores = Scoring.ThresholdMillicores,
        ComfortZone = Scoring.ComfortZone,
        Quantile = Scoring.Quantile,
        HorizonHours = Scoring.HorizonHours,
        PlanMaxMoves = Planning.MaxMoves,
        PlanMaxBytes = Planning.MaxBytes,
        MinGainMinutes = Planning.MinGainMinutes,
        Hysteresis = Planning.Hysteresis,
        CoolDownMinutes = Planning.CoolDownMinutes,
        ReturnCoolDownMinutes = Planning.ReturnCoolDownMinutes,
        ForecastTolerance = Planning.ForecastTolerance,
        PlanAfterForecast = Approval.PlanAfterForecast,
        AutoApply = true,
        FourEyesAboveMoves = 10,
        FourEyesAboveBytes = 10_000_000_000,
        MovesPerNode = Rollout.MovesPerNode,
        BackOffP99Ms = Rollout.BackOffP99Ms,
        ExpireMinutes = Rollout.ExpireMinutes,
        MinPrimaries = (Scaling ?? Unscaled).MinPrimaries,
        MaxPrimaries = (Scaling ?? Unscaled).MaxPrimaries,
        ScaleIn = (Scaling ?? Unscaled).ScaleIn,
        ServerHourPrice = (Scaling ?? Unscaled).ServerHourPrice,
        Policies = [First],
    };

    /// <summary>The scoring options with these settings.</summary>
    public ScoringOptions ScoringWith(SettingsValues v) => SettingsJson.With(Scoring, new Dictionary<string, object>
    {
        [nameof(ScoringOptions.ThresholdMillicores)] = v.ThresholdMillicores, [nameof(ScoringOptions.ComfortZone)] = v.ComfortZone,
        [nameof(ScoringOptions.Quantile)] = v.Quantile, [nameof(ScoringOptions.HorizonHours)] = v.HorizonHours,
    });

    /// <summary>The planning options with these settings.</summary>
    public PlanningOptions PlanningWith(SettingsValues v) => SettingsJson.With(Planning, new Dictionary<string, object>
    {
        [nameof(PlanningOptions.MaxMoves)] = v.PlanMaxMoves, [nameof(PlanningOptions.MaxBytes)] = v.PlanMaxBytes, [nameof(PlanningOptions.MinGainMinutes)] = v.MinGainMinutes,
        [nameof(PlanningOptions.Hysteresis)] = v.Hysteresis, [nameof(PlanningOptions.CoolDownMinutes)] = v.CoolDownMinutes,
        [nameof(PlanningOptions.ReturnCoolDownMinutes)] = v.ReturnCoolDownMinutes, [nameof(PlanningOptions.ForecastTolerance)] = v.ForecastTolerance,
    });
}

/// <summary>The settings at one moment. Immutable; take it once per piece of work.</summary>
/// <param name="Version">0 until something was changed.</param>
internal sealed record SettingsSnapshot(
    long Version, DateTimeOffset? At, string By, string Reason, SettingsValues Values, ScoringOptions Scoring, PlanningOptions Planning)
{
    /// <summary>The control plane was started without --allow-scaling.</summary>
    public bool ForbidsScaling { get; init; }

    /// <summary>The plans whose clients' trouble suspends all policies.</summary>
    public IReadOnlyList<PolicyHold> Holds { get; init; } = [];

    public PolicyHold? FirstHold => Holds.Count > 0 ? Holds[0] : null;
}
