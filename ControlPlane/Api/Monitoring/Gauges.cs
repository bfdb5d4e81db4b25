using Prometheus;

namespace ShardConsole.ControlPlane.Api.Monitoring;

/// <summary>The gauges of one scrape. A value that is not finite is unknown, and gets no sample.</summary>
internal sealed class Gauges(IMetricFactory factory)
{
    public void Add(string name, string help, double value)
    {
        var gauge = factory.CreateGauge(name, help, [], new GaugeConfiguration { SuppressInitialValue = true });
        if (double.IsFinite(value))
        {
            gauge.Set(value);
        }
    }

    public void Add(string name, string help, bool value) => Add(name, help, value ? 1 : 0);

    public void Add(string name, string help, string label, IEnumerable<(string Label, double Value)> samples) =>
        Add(name, help, [label], samples.Select(sample => (new[] { sample.Label }, sample.Value)));

    public void Add(string name, string help, string[] labels, IEnumerable<(string[] Labels, double Value)> samples)
    {
        var gauge = factory.CreateGauge(name, help, labels);
        foreach (var sample in samples.Where(sample => double.IsFinite(sample.Value)))
        {
            gauge.WithLabels(sample.Labels).Set(sample.Value);
        }
    }
}
