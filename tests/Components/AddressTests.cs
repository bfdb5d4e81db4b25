using System.Reflection;
using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Dashboard.Pages.Audit;
using ShardConsole.ControlPlane.Dashboard.Pages.Errors;
using ShardConsole.ControlPlane.Dashboard.Pages.Events;
using ShardConsole.ControlPlane.Dashboard.Pages.Home;
using ShardConsole.ControlPlane.Dashboard.Pages.Integrity;
using ShardConsole.ControlPlane.Dashboard.Pages.Migrations;
using ShardConsole.ControlPlane.Dashboard.Pages.Plans;
using ShardConsole.ControlPlane.Dashboard.Pages.Settings;

namespace ShardConsole.Components;

/// <summary>Links lose and gain letters on their way through a chat: a page shows what is left of them and never fails.</summary>
public sealed class AddressTests : ConsoleContext
{
    [Theory]
    [InlineData("/events?month=0001-01")]
    [InlineData("/events?month=9999-12")]
    [InlineData("/events?event=12).")]
    [InlineData("/audit?from=0001-01-01&to=9999-12-31")]
    [InlineData("/migrations?move=7,")]
    [InlineData("/?at=0001-01-01T00:00:00Z")]
    public void A_mangled_address_shows_the_page_without_what_it_cannot_mean(string address)
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo(address);

        IRenderedComponent<IComponent> page = address.Split('?')[0] switch
        {
            "/events" => RenderAs<EventsPage>("operator"),
            "/audit" => RenderAs<AuditPage>("operator"),
            "/migrations" => RenderAs<MigrationsPage>("operator"),
            _ => RenderAs<OverviewPage>("operator"),
        };

        Assert.NotEmpty(page.FindAll("h1"));
        Assert.Empty(page.FindAll(".face-error"));
    }

    [Theory]
    [InlineData("/events?month=2026-99", "2026-99 in the address is not a valid month; showing today.")]
    [InlineData("/integrity?shard=s-9999", "s-9999 in the address is not a shard of this cluster; showing all shards.")]
    [InlineData("/settings?tab=nope", "nope in the address is not a settings tab; showing Planning.")]
    [InlineData("/migrations?state=nope", "nope in the address is not a migration state; those in progress are shown.")]
    [InlineData("/plans?state=nope", "nope in the address is not a plan state; all plans are shown.")]
    public void A_value_that_nothing_is_known_by_is_named(string address, string words)
    {
        string[] Named(string at)
        {
            Services.GetRequiredService<NavigationManager>().NavigateTo(at);
            IRenderedComponent<IComponent> page = at.Split('?')[0] switch
            {
                "/events" => RenderAs<EventsPage>("operator"),
                "/integrity" => RenderAs<IntegrityPage>("operator"),
                "/settings" => RenderAs<SettingsPage>("operator"),
                "/migrations" => RenderAs<MigrationsPage>("operator"),
                _ => RenderAs<PlansPage>("operator"),
            };
            return [.. page.FindAll(".strip[role=status]").Select(s => s.TextContent.Trim())];
        }

        Assert.Equal([words], Named(address));
        Assert.Empty(Named(address.Split('?')[0]));
    }

    [Fact]
    public void A_plan_that_is_not_known_is_named_as_it_was_asked_for() =>
        Assert.Contains("Plan 999999 was not found", TextOf(RenderAs<PlanPage>("viewer", p => p.Add(x => x.Id, "999999"))), StringComparison.Ordinal);

    [Fact]
    public void A_page_that_a_role_does_not_reach_names_the_role()
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo("/access?tab=keys");
        Assert.Equal("Users and API keys requires the administrator role", RenderAs<ForbiddenView>("viewer").Find("h1").TextContent);
        Assert.Equal("Background jobs requires the administrator role", RenderAs<ForbiddenView>("viewer", p => p.Add(x => x.Path, "/jobs")).Find("h1").TextContent);
    }

    /// <summary>What is no text is read by the framework, which fails the page where it cannot.</summary>
    [Fact]
    public void Pages_take_texts_from_the_address_and_read_them_themselves()
    {
        var taken = typeof(EventsPage).Assembly.GetTypes().SelectMany(t => t.GetProperties()).Where(p => p.GetCustomAttribute<SupplyParameterFromQueryAttribute>() is not null).ToList();

        Assert.True(taken.Count > 20);
        Assert.Equal([], taken.Where(p => p.PropertyType != typeof(string)).Select(p => $"{p.DeclaringType!.Name}.{p.Name}"));
    }
}
