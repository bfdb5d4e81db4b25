using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.Unit.ControlPlane.Dashboard;

public sealed class ModelWordsTests
{
    /// <summary>The model picker finds a model by its display name.</summary>
    [Fact]
    public void No_two_models_share_a_name() => Assert.Distinct(Experts.Ensemble.Select(model => ModelWords.Of(Experts.Names[model])));

    [Theory]
    [InlineData("smoothing 0.3", "Exponential smoothing (α = 0.3)")]
    [InlineData("damped Holt-Winters", "Damped Holt-Winters")]
    [InlineData("a new model (7 h)", "A new model (7 h)")]
    public void A_model_shows_its_standard_name_or_else_its_own(string name, string expected) =>
        Assert.Equal(expected, ModelWords.Of(name));
}
