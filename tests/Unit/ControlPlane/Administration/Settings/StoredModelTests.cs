using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting.Models;

namespace ShardConsole.Unit.ControlPlane.Administration.Settings;

public sealed class StoredModelTests
{
    [Theory]
    [InlineData("prophet", "harmonic-log")]
    [InlineData("harmonic", "harmonic-log")]
    [InlineData("theta", "holt-winters")]
    [InlineData("smoothing-0.5", "holt-winters")]
    [InlineData("smoothing-0.2", "holt-winters")]
    [InlineData("smoothing-0.05", "holt-winters")]
    [InlineData("regression", "regression-log")]
    [InlineData("arima-linear", "arima")]
    public void A_stored_model_that_was_removed_becomes_the_nearest_one(string stored, string model)
    {
        var values = SettingsJson.Merge(new SettingsValues(), $$"""{"forecastModel":"{{stored}}"}""");

        Assert.Equal(model, values.ForecastModel);
        Assert.Contains(model, Experts.Choices);
        Assert.Null(Experts.NumberOf(stored));
    }
}
