using Bunit;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Pages.Clients;
using ShardConsole.ControlPlane.Dashboard.Pages.Diagnosis;
using ShardConsole.ControlPlane.Dashboard.Pages.Import;
using ShardConsole.ControlPlane.Dashboard.Pages.Plans;
using ShardConsole.Unit.ControlPlane.Api;

namespace ShardConsole.Components;

public sealed class FirstDayTests : ConsoleContext
{
    private static readonly ClientFigures Calm = new(500, 0.1, null, null, 0), Failing = Calm with { ErrorsPerSecond = 40 };

    public FirstDayTests() => Cluster.Shape = summary =>
        Servers.Shape(summary) with { Terms = new(new Dictionary<string, string>(), 1000) };

    [Fact]
    public async Task History_is_imported_only_as_it_was_previewed()
    {
        var (page, desk) = (RenderAs<ImportPage>("administrator"), (FakePrometheus)Services.GetRequiredService<IHistoryLoader>());

        await page.Find("#prometheus form").SubmitAsync();
        Assert.Contains("valkey-0, valkey-3", page.Find("#prometheus tbody").TextContent, StringComparison.Ordinal);
        await page.Find("#prometheus form").TriggerEventAsync("oninput", new Microsoft.AspNetCore.Components.ChangeEventArgs());
        Assert.Empty(page.FindAll("#prometheus .filled"));
        Assert.Empty(desk.Kept);

        await page.Find("#prometheus form").SubmitAsync();
        await page.Find("#prometheus .filled").ClickAsync(new());

        Assert.Single(desk.Kept);
        Assert.Empty(RenderAs<ImportPage>("operator").FindAll("#prometheus form"));
    }

    [Fact]
    public void The_clients_page_names_the_server_with_errors_and_marks_moves()
    {
        Desks.StartMoves();
        ClientSample[] samples = [new(Cluster.Now.AddHours(-1), Cluster.Now.AddMinutes(-59), Calm), new(Cluster.Now, Cluster.Now, Failing)];
        Cluster.ServerClients = [new("10.0.0.1:6379", "primary", Failing, samples)];

        var page = RenderAs<ClientsPage>("viewer");

        Assert.Contains("10.0.0.1:6379 returns 40 errors a second", TextOf(page), StringComparison.Ordinal);
        Assert.Equal(["Commands/s", "Mean latency", "Errors/s"], page.FindAll("#clients th.num").Select(head => head.TextContent));
        Assert.Equal("Errors/s", page.Find("#client-chart h2").TextContent);
        Assert.Single(page.FindComponent<Chart>().Instance.Model!.Spans);
    }

    [Fact]
    public void A_plan_shows_its_clients_before_during_and_after()
    {
        Desks.Detail = Desks.Detail with { Clients = [new("10.0.0.1:6379", Calm, Failing, null)] };

        var page = RenderAs<PlanPage>("viewer", p => p.Add(x => x.Id, Desks.Detail.Summary.Id));

        Assert.Equal(["0", "40", Show.Nothing], page.FindAll("#plan-clients td:last-child").Select(cell => cell.TextContent));
    }

    [Fact]
    public void The_doctor_shows_a_repeated_finding_once_with_every_fix()
    {
        Servers.ReplicaFindings = [new(FindingLevel.Watching, "Slot statistics are <b>off</b>.", "another fix")];

        var finding = Assert.Single(RenderAs<DoctorPage>("viewer").WaitForElements(".finding"));

        Assert.Equal($"another fix\n{FakeServers.Fix}", finding.QuerySelector("pre")!.TextContent);
    }
}
