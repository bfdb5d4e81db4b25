using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Requests;

/// <summary>Settings to change. Omitted fields are unchanged. Windows, policies, constraints and servers are replaced as whole lists. A window's time zone defaults to UTC.</summary>
/// <param name="Reason">Recorded in the audit log; up to 1000 characters.</param>
/// <param name="LoosenedFourEyes">The previous two-person approval rule, if it still applies to someone. Send it back unchanged to keep it; send fourEyes without it to confirm the new rule.</param>
internal sealed record SettingsBody(
    double? ThresholdMillicores, double? ComfortZone, double? Quantile, double? HorizonHours, int? PlanMaxMoves, long? PlanMaxBytes, double? MinGainMinutes, double? Hysteresis, double? CoolDownMinutes,
    double? ReturnCoolDownMinutes, double? ForecastTolerance, bool? PlanAfterForecast, bool? AutoApply, FourEyes? FourEyes, int? FourEyesAboveMoves,
    long? FourEyesAboveBytes, int? MovesPerNode, double? BackOffP99Ms, double? ExpireMinutes, IReadOnlyList<WindowRule>? Windows,
    IReadOnlyList<AutoApplyPolicy>? Policies, string? Reason, IReadOnlyList<ConstraintRule>? Constraints = null, string? ForecastModel = null,
    LoosenedFourEyes? LoosenedFourEyes = null, bool? Steering = null, int? MinPrimaries = null, int? MaxPrimaries = null, bool? ScaleIn = null, double? ServerHourPrice = null,
    IReadOnlyList<ServerRule>? Servers = null, int? MonitorEveryMinutes = null) : IBody
{
    /// <summary>The settings <paramref name="now"/> with what this body says.</summary>
    public SettingsValues Over(SettingsValues now) => now with
    {
        ThresholdMillicores = ThresholdMillicores ?? now.ThresholdMillicores,
        ComfortZone = ComfortZone ?? now.ComfortZone,
        Quantile = Quantile ?? now.Quantile,
        HorizonHours = HorizonHours ?? now.HorizonHours,
        PlanMaxMoves = PlanMaxMoves ?? now.PlanMaxMoves,
        PlanMaxBytes = PlanMaxBytes ?? now.PlanMaxBytes,
        MinGainMinutes = MinGainMinutes ?? now.MinGainMinutes,
        Hysteresis = Hysteresis ?? now.Hysteresis,
        CoolDownMinutes = CoolDownMinutes ?? now.CoolDownMinutes,
        ReturnCoolDownMinutes = ReturnCoolDownMinutes ?? now.ReturnCoolDownMinutes,
        ForecastTolerance = ForecastTolerance ?? now.ForecastTolerance,
        ForecastModel = ForecastModel ?? now.ForecastModel,
        PlanAfterForecast = PlanAfterForecast ?? now.PlanAfterForecast,
        AutoApply = AutoApply ?? now.AutoApply,
        Steering = Steering ?? now.Steering,
        FourEyes = FourEyes ?? now.FourEyes,
        LoosenedFourEyes = FourEyes is not null && LoosenedFourEyes is null ? null : now.LoosenedFourEyes,
        FourEyesAboveMoves = FourEyesAboveMoves ?? now.FourEyesAboveMoves,
        FourEyesAboveBytes = FourEyesAboveBytes ?? now.FourEyesAboveBytes,
        MovesPerNode = MovesPerNode ?? now.MovesPerNode,
        BackOffP99Ms = BackOffP99Ms ?? now.BackOffP99Ms,
        ExpireMinutes = ExpireMinutes ?? now.ExpireMinutes,
        MinPrimaries = MinPrimaries ?? now.MinPrimaries,
        MaxPrimaries = MaxPrimaries ?? now.MaxPrimaries,
        ScaleIn = ScaleIn ?? now.ScaleIn,
        ServerHourPrice = ServerHourPrice ?? now.ServerHourPrice,
        MonitorEveryMinutes = MonitorEveryMinutes ?? now.MonitorEveryMinutes,
        Servers = Servers ?? now.Servers,
        Windows = Windows?.Select(w => w with { Days = w.Days ?? [], TimeZone = w.TimeZone ?? "UTC" }).ToList() ?? now.Windows,
        Policies = Policies?.Select(p => p with { Window = p.Window ?? "" }).ToList() ?? now.Policies,
        Constraints = Constraints?.Select(c => c with { Segments = c.Segments ?? [], Nodes = c.Nodes ?? [], Why = c.Why ?? "", Tags = c.Tags ?? [], Bindings = c.Bindings ?? [] }).ToList() ?? now.Constraints,
    };
}
