using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;

namespace ShardConsole.ControlPlane.Sharding.Incidents;

/// <summary>Collects the inputs of <see cref="AdvisoryConditions"/>.</summary>
internal sealed class AdvisoryReader(
    ClientHistory clients, IForecastReader forecasts, IForecastTrigger schedule, ModelClock clock, TimeProvider realTime,
    IJobStatus jobs, SettingsStore settings)
{
    private static readonly TimeSpan Recent = TimeSpan.FromSeconds(30);

    public List<Condition> Read(FleetState state)
    {
        var age = clock.GetUtcNow() - forecasts.Latest(LoadMetric.Cpu)?.MadeAt;
        return
        [
            .. state.Nodes.SelectMany(node => AdvisoryConditions.OfClients(node.Member.Name, FiguresOf(node))),
            .. AdvisoryConditions.OfForecast(age, schedule.Interval, forecasts.LatestResult(LoadMetric.Cpu)?.Skill?.HourAhead),
            .. AdvisoryConditions.OfMigrations(state.Migrations, state.Halted),
            .. AdvisoryConditions.OfConstraints(settings.Now.Values.Constraints, state),
            .. jobs.Failing.Select(AdvisoryConditions.OfFailedJob),
        ];
    }

    private ClientFigures? FiguresOf(FleetNode node)
    {
        var from = realTime.GetUtcNow() - Recent;
        return ClientFigures.Of([.. clients.Of(node.Id).Where(sample => sample.To > from)]);
    }
}
