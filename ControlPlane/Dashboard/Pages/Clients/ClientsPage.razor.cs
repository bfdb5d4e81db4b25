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
    private IReadOnlyList<ChartSpan> moves = [];

    /// <summary>The real minutes that the charts cover.</summary>
    [SupplyParameterFromQuery(Name = "minutes")]
    public string? Range { get; set; }

    /// <summary>The name of the figure to chart.</summary>
    [SupplyParameterFromQuery(Name = "figure")]
    public string? FigureName { get; set; }

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    // Errors matter most, while there are any.
    private ClientFigure Charted => figures.FirstOrDefault(figure => figure.Name == FigureName)
        ?? figures.FirstOrDefault(figure => figure == (HasErrors ? ClientText.Errors : ClientText.MeanLatency)) ?? ClientText.Figures[0];

    private bool HasErrors => servers.Any(server => server.Now?.ErrorsPerSecond > 0);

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
        moves = ClientCharts.Moves(Queries.Migrations(), Queries.Summary().Now);
        return Task.CompletedTask;
    }

    private void PickRange(string minutes) => Navigation.NavigateTo(Navigation.GetUriWithQueryParameter("minutes", minutes));

    private void PickFigure(string name) => Navigation.NavigateTo(Navigation.GetUriWithQueryParameter("figure", name));

    private int PlaceOf(string name) => IndexOf(Nodes.FirstOrDefault(node => node.Name == name)?.Id ?? default);
}
