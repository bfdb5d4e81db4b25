namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

public sealed class ShortImportTests
{
    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    public void A_few_regular_days_give_a_bound_close_to_their_noise(int days)
    {
        var frame = SmoothDays.Forecast(SmoothDays.Train(SmoothDays.Of(days), SmoothDays.End));

        Assert.InRange(frame.Q95.Sum(column => column.Sum()) / frame.Mean.Sum(column => column.Sum()), 1.03, 1.15);
    }
}
