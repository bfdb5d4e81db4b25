using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Clients;

/// <summary>What each server's clients see, and whether a move changed it.</summary>
public sealed partial class ClientsPage
{
    private const int Minutes = 60;

    private IReadOnlyList<ServerClients> servers = [];
    private IReadOnlyList<ClientFigure> figures = [];
    private IReadOnlyList<(ClientFigure Figure, ChartModel Chart)> charts = [];

    private protected override TimeSpan Throttle => TimeSpan.FromSeconds(5);

    private string Answer
    {
        get
        {
            var now = servers.Where(server => server.Now is not null).ToList();
            return now.MaxBy(server => server.Now!.ErrorsPerSecond) is not { } worst ? "No server has reported yet."
                : $"{Show.Number(now.Sum(server => server.Now!.CommandsPerSecond))} commands a second" + worst.Now!.ErrorsPerSecond switch
                {
                    > 0 => $". {worst.Node} returns {Show.Number(worst.Now.ErrorsPerSecond.Value)} errors a second.",
                    0 => ", without errors.",
                    _ => ".",
                };
        }
    }

    private protected override Task LoadAsync(CancellationToken cancellation)
    {
        TakeFleet();
        servers = [.. Queries.Clients(TimeSpan.FromMinutes(Minutes)).OrderBy(s => s.Role).ThenBy(s => s.Node, StringComparer.Ordinal)];
        figures = ClientText.Known([.. servers.SelectMany(server => server.Samples.Select(s => s.Figures).Append(server.Now))]);
        var moves = ClientCharts.Moves(Queries.Migrations(), Queries.Summary().Now);
        charts = [.. figures.Select(figure => (figure, ClientCharts.Of(figure, servers, moves, PlaceOf)))];
        return Task.CompletedTask;
    }

    private int PlaceOf(string name) => IndexOf(Nodes.FirstOrDefault(node => node.Name == name)?.Id ?? default);
}
