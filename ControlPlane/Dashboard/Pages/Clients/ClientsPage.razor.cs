using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Clients;

/// <summary>What each server's clients see, and whether a move changed it.</summary>
public sealed partial class ClientsPage
{
    private const int MaxMinutes = 60;

    private static readonly string[] Ranges = ["1", "5", "15", "30", "60"];

    private int loadedMinutes;
    private IReadOnlyList<ServerClients> servers = [];
    private IReadOnlyList<ClientFigure> figures = [];
    private IReadOnlyList<(ClientFigure Figure, ChartModel Chart)> charts = [];

    /// <summary>The real minutes that the charts cover.</summary>
    [SupplyParameterFromQuery(Name = "minutes")]
    public string? Range { get; set; }

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    private int Minutes => Urls.Number(Range) is >= 1 and <= MaxMinutes and var minutes ? (int)minutes : MaxMinutes;

    private protected override TimeSpan Throttle => TimeSpan.FromSeconds(5);

    private string Answer
    {
        get
        {
            var now = servers.Where(server => server.Now is not null).ToList();
            return now.MaxBy(server => server.Now!.ErrorsPerSecond) is not { } worst ? $"No {Terms.Nouns.Server} has reported yet."
                : $"{Show.Number(now.Sum(server => server.Now!.CommandsPerSecond))} commands a second" + worst.Now!.ErrorsPerSecond switch
                {
                    > 0 => $". {worst.Node} returns {Show.Number(worst.Now.ErrorsPerSecond.Value)} errors a second.",
                    0 => ", without errors.",
                    _ => ".",
                };
        }
    }

    /// <inheritdoc/>
    protected override Task OnParametersSetAsync() => Loaded && loadedMinutes != Minutes ? ReloadAsync() : Task.CompletedTask;

    private protected override Task LoadAsync(CancellationToken cancellation)
    {
        TakeFleet();
        loadedMinutes = Minutes;
        servers = [.. Queries.Clients(TimeSpan.FromMinutes(Minutes)).OrderBy(s => s.Role).ThenBy(s => s.Node, StringComparer.Ordinal)];
        figures = ClientText.Known([.. servers.SelectMany(server => server.Samples.Select(s => s.Figures).Append(server.Now))]);
        var moves = ClientCharts.Moves(Queries.Migrations(), Queries.Summary().Now);
        charts = [.. figures.Select(figure => (figure, ClientCharts.Of(figure, servers, moves, PlaceOf)))];
        return Task.CompletedTask;
    }

    private void PickRange(string minutes) => Navigation.NavigateTo(Navigation.GetUriWithQueryParameter("minutes", minutes));

    private int PlaceOf(string name) => IndexOf(Nodes.FirstOrDefault(node => node.Name == name)?.Id ?? default);
}
