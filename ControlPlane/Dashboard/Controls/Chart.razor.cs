namespace ShardConsole.ControlPlane.Dashboard.Controls;

/// <summary>One chart, drawn by js/chart.js when <see cref="ChartModel.Key"/> or one of its labels changes.</summary>
public sealed partial class Chart
{
    /// <inheritdoc/>
    protected override string ModulePath => "./js/chart.js";

    /// <inheritdoc/>
    protected override string KeyOf(ChartModel model) =>
        string.Join('|', (object?[])[model.Key, .. model.Marks, .. model.Spans, .. model.Limits, .. model.Series.Select(s => s.Tip)]);
}
