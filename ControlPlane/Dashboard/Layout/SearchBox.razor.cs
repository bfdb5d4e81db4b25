using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Layout;

/// <summary>Finds keys, slots, segments, shards, nodes, plans and pages, and goes there. Ctrl K or "/" puts the cursor here (js/keys.js).</summary>
public sealed partial class SearchBox
{
    private SearchResult? chosen;
    private string? typed;
    private string? found;
    private Task<bool>? going;
    private MudAutocomplete<SearchResult>? box;

    [Inject]
    private IClusterQueries Queries { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    private async Task<IEnumerable<SearchResult>> FindAsync(string? text, CancellationToken cancellation)
    {
        if (string.IsNullOrWhiteSpace(text))
        {
            return [];
        }

        var hits = await Queries.SearchAsync(text.Trim(), cancellation);
        found = text;
        return hits.Select(h => new SearchResult(h.Kind, h.Title, h.Detail, h.Link));
    }

    private void OnChosen(SearchResult? result)
    {
        chosen = null;
        if (result is not null && going is null)
        {
            Navigation.NavigateTo(result.Link);
        }
    }

    // Who types and presses Enter at once means what is found for all letters. The library would choose from what it has found for the first ones, or open its list, when the key comes up.
    private async Task OnKeyDownAsync(KeyboardEventArgs e)
    {
        if (e.Key == "Enter" && typed != found)
        {
            going = GoToFirstAsync();
            await going;
        }
    }

    private async Task OnKeyUpAsync(KeyboardEventArgs e)
    {
        if (e.Key == "Enter" && going is { } task)
        {
            var went = await task;
            going = null;
            await (went ? box!.CloseMenuAsync() : Task.CompletedTask);
        }
    }

    // False: nothing is found, which the list says.
    private async Task<bool> GoToFirstAsync()
    {
        var first = (await FindAsync(typed, CancellationToken.None)).FirstOrDefault();
        if (first is not null)
        {
            Navigation.NavigateTo(first.Link);
        }

        return first is not null;
    }
}
