using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Api.Configuration;
using ShardConsole.ControlPlane.Api.Webhooks;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.ControlPlane.Prediction.Calendar;
using ShardConsole.Unit.ControlPlane.Api.Webhooks;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Api.Configuration;

public sealed class ConfigApplierTests : IDisposable
{
    private readonly PlanWorld world = new();
    private readonly WebhookVault vault = new(new EphemeralDataProtectionProvider());
    private readonly ConfigApplier desk;

    public ConfigApplierTests() => desk = DeskOf(world, vault);

    private SettingsValues Settings => world.Settings.Now.Values;

    public void Dispose() => world.Dispose();

    [Fact]
    public async Task A_file_sets_every_section_and_applying_it_again_changes_nothing()
    {
        var first = await ApplyAsync(ConfigurationSample.Text);
        var audited = await AuditAsync();
        var second = await ApplyAsync(ConfigurationSample.Text);

        Assert.Equal(
            ["settings", "windows", "windows", "policies", "constraints", "events", "events", "webhooks"],
            first.Changes.Select(c => c.Section));
        Assert.Equal(
            (0.6, new TimeOnly(5, 30), 2_000_000_000), (Settings.ComfortZone, Settings.Windows[0].To, Settings.Policies[1].MaxBytes));
        Assert.Equal([DayOfWeek.Saturday, DayOfWeek.Sunday], Settings.Windows[1].Days);
        Assert.Equal(ConfigurationSample.Url, vault.TryUnprotect(Rows(db => db.Webhooks).Single().Url));
        Assert.Equal(["settings-changed", "event-added", "event-added", "webhook-added", "configuration-applied"], audited);
        Assert.Equal((false, 0), (second.Applied, second.Changes.Count));
        Assert.Equal(audited, await AuditAsync());
        Assert.DoesNotContain("secret-path", string.Concat(first.Changes) + string.Concat(Rows(db => db.Audit).Select(row => row.Detail)));
    }

    [Theory]
    [InlineData("", "*", "has no effect on ShardConsole's own nodes")]
    [InlineData("10.0.0.1:6379", "10.0.0.1:637", "matches no server")]
    public async Task A_server_entry_without_effect_is_refused_in_a_file_and_in_the_form(string address, string name, string problem)
    {
        HaveServer(address);

        var refusal = await Assert.ThrowsAsync<InputException>(() => ApplyAsync(ServerEntry(name)));
        var saved = await world.SettingsDesk.SaveAsync(
            Settings with { Servers = [new(name) { CpuMillicores = 100 }] }, world.SettingsDesk.Current().Etag, "ann", "", default);

        Assert.Contains($"\"{name}\" {problem}", refusal.Message);
        Assert.Contains($"\"{name}\" {problem}", saved.Detail);
        Assert.Empty(Settings.Servers);
    }

    [Fact]
    public async Task The_entry_of_a_server_that_has_gone_blocks_no_change()
    {
        HaveServer("10.0.0.1:6379");
        Assert.Empty((await ApplyAsync(ServerEntry("10.0.0.*"))).Warnings);
        HaveServer("10.0.1.1:6379");

        var result = await ApplyAsync(ServerEntry("10.0.0.*").Replace("100", "200") + "\nsettings: {comfortZone: 0.6}");

        Assert.Equal((0.6, 200), (Settings.ComfortZone, Settings.Servers[0].CpuMillicores));
        Assert.Contains("matches no server", Assert.Single(result.Warnings));
        Assert.Empty(world.Settings.Problems(Settings with { ComfortZone = 0.5 }));
    }

    [Fact]
    public async Task A_file_that_is_applied_before_the_first_poll_alerts_of_its_entry_without_effect()
    {
        var (path, status) = (Path.Combine(world.Database.Folder.Path, "config.yaml"), new ConfigurationStatus());
        using var watcher = new ConfigurationWatcher(
            new ControlPlaneOptions { Config = path }, desk, status, world.Real, NullLogger<ConfigurationWatcher>.Instance);
        await File.WriteAllTextAsync(path, ServerEntry("10.0.0.9"));
        var polled = world.Fleet.State;
        world.Fleet.State = polled with { Nodes = [] };
        await watcher.PollAsync(default);
        Assert.Equal((1, 0), (Settings.Servers.Count, status.Alerts.Count));

        world.Fleet.State = polled;
        HaveServer("10.0.0.1:6379");
        await watcher.PollAsync(default);

        Assert.Contains("\"10.0.0.9\" matches no server", Assert.Single(status.Alerts).Detail);
    }

    [Fact]
    public async Task A_break_of_nine_days_is_one_entry()
    {
        await ApplyAsync("events:\n  - {name: Holidays, rule: once 2025-12-24 00:00, minutes: 12960}");

        Assert.Equal(TimeSpan.FromDays(9).TotalSeconds, Rows(db => db.Events).Single().LengthSeconds);
    }

    [Fact]
    public async Task An_export_has_no_secret_and_applies_without_a_change_even_with_pruning()
    {
        await ApplyAsync(ConfigurationSample.Text.Replace("url: ${HOOK}", "url: ${HOOK}\n    secret: a-secret-of-the-test"));

        var exported = await desk.ExportAsync(default);

        Assert.DoesNotMatch("example.org|a-secret|thresholdMillicores", exported);
        Assert.Contains("fourEyes: \"off\"", exported);
        Assert.Empty((await ApplyAsync(exported, prune: true)).Changes);
    }

    [Fact]
    public async Task A_dry_run_lists_the_differences_and_changes_nothing()
    {
        await ApplyAsync(ConfigurationSample.Text);
        var audited = await AuditAsync();
        var text = ConfigurationSample.Text.Replace("maxMoves: 8", "maxMoves: 9").Replace("minutes: 30", "minutes: 45");

        var result = await desk.ApplyAsync(
            new(text.Replace("${HOOK}", "${HOOK}/2"), ConfigurationSample.Variables, DryRun: true), "ann", default);

        Assert.Equal(
            ["yes maxMoves: 8 → 9", "Sale minutes: 30 → 45", "on-call url: (hidden)"], result.Changes.Select(c => $"{c.Name} {c.Detail}"));
        Assert.False(result.Applied);
        Assert.Equal(audited, await AuditAsync());
    }

    [Fact]
    public async Task Only_pruning_removes_items_and_resets_settings()
    {
        const string Smaller = "events:\n  - {name: Sale, rule: daily 09:00, minutes: 30}";
        await ApplyAsync(ConfigurationSample.Text);

        Assert.Empty((await ApplyAsync(Smaller)).Changes);
        await ApplyAsync(Smaller, prune: true);

        Assert.Equal((0.7, 0), (Settings.ComfortZone, Settings.Windows.Count + Settings.Policies.Count + Settings.Constraints.Count));
        Assert.Equal([2], Rows(db => db.Events).Select(row => row.Id));
        Assert.Empty(Rows(db => db.Webhooks));
    }

    [Theory]
    [InlineData("url: ${HOOK}", "url: hooks.example.org", "line 29: webhooks[0].url: Invalid URL")]
    [InlineData("    url: ${HOOK}", "", "line 26: webhooks[0].url: a new webhook needs its URL")]
    [InlineData("form: slack", "form: pagerduty", "line 26: webhooks[0].routingKey: PagerDuty needs")]
    [InlineData("daily 09:00", "hourly", "line 24: events[1].rule: \"hourly\" is not valid")]
    [InlineData("window: night", "window: sale", "line 19: policies[0].window: there is no maintenance window")]
    [InlineData("Europe/Berlin", "Mars/Olympus", "line 10: windows[0].timeZone: \"Mars/Olympus\"")]
    [InlineData("2026-11-30", "2026-11-31", "line 11: windows[1].lastDay: \"2026-11-31\" does not exist")]
    [InlineData("{name: sale", "{name: night", "line 11: windows[1].name: \"night\" is used twice")]
    [InlineData("fourEyes: off", "minPrimaries: 40", "line 3: settings.minPrimaries: 40 is above maxPrimaries")]
    public async Task A_file_with_one_error_changes_nothing(string right, string wrong, string start)
    {
        var refused = await Assert.ThrowsAsync<InputException>(() => ApplyAsync(ConfigurationSample.Text.Replace(right, wrong)));

        Assert.StartsWith(start, refused.Message);
        Assert.Equal((0, 0, 0), (world.Settings.Now.Version, Rows(db => db.Events).Count, Rows(db => db.Audit).Count));
    }

    [Fact]
    public async Task A_failed_write_of_one_row_saves_no_other()
    {
        await using var db = world.Database.CreateDbContext();
        await Microsoft.EntityFrameworkCore.RelationalDatabaseFacadeExtensions.ExecuteSqlRawAsync(
            db.Database, "CREATE TRIGGER full BEFORE INSERT ON Webhooks BEGIN SELECT RAISE(ABORT, 'disk full'); END");

        await Assert.ThrowsAsync<Microsoft.EntityFrameworkCore.DbUpdateException>(() => ApplyAsync(ConfigurationSample.Text));

        Assert.Equal((0, 0, 0, 0), (world.Settings.Now.Version, db.SettingsVersions.Count(), db.Events.Count(), db.Audit.Count()));
    }

    [Theory]
    [InlineData("fourEyes: always", "fourEyes: off", "fourEyes")]
    [InlineData("fourEyes: always", "fourEyes: large", "fourEyes")]
    [InlineData("fourEyes: large", "fourEyesAboveMoves: 11", "fourEyesAboveMoves")]
    public async Task A_file_can_tighten_two_person_approval_but_not_relax_it(string tight, string loose, string key)
    {
        await ApplyAsync($"settings:\n  {tight}");
        var rule = Settings.FourEyes;

        var refused = await Assert.ThrowsAsync<InputException>(() => ApplyAsync($"settings:\n  {loose}"));
        await ApplyAsync("events: []", prune: true);

        Assert.StartsWith($"line 2: settings.{key}: a file cannot relax two-person approval", refused.Message);
        Assert.NotEqual(FourEyes.Off, rule);
        Assert.Equal((rule, 10), (Settings.FourEyes, Settings.FourEyesAboveMoves));
    }

    [Fact]
    public async Task A_file_does_not_free_a_person_who_relaxed_the_rule()
    {
        const string Bob = "bob#0123456789ab";
        await ApplyAsync("settings: {fourEyes: always}");
        await world.SettingsDesk.SaveAsync(Settings with { FourEyes = FourEyes.Off }, null, Bob, "", default);

        await ApplyAsync("settings: {fourEyes: off, comfortZone: 0.5}");
        await Assert.ThrowsAsync<InputException>(() => ApplyAsync("settings: {fourEyes: large}"));

        Assert.Equal((0.5, Bob), (Settings.ComfortZone, Settings.LoosenedFourEyes?.By));
    }

    [Fact]
    public async Task A_threshold_that_equals_the_default_stays_when_the_default_changes()
    {
        var threshold = Settings.ThresholdMillicores;
        await ApplyAsync($"settings: {{thresholdMillicores: {threshold}}}");

        await world.Settings.DeriveThresholdAsync(new(1000, 1), default);
        Assert.Equal(threshold, Settings.ThresholdMillicores);

        await ApplyAsync("settings:", prune: true);
        Assert.Equal((840, false), (Settings.ThresholdMillicores, world.Settings.IsThresholdStored));
    }

    [Fact]
    public async Task The_watcher_applies_a_file_that_has_settled_and_alerts_while_it_is_broken()
    {
        var (path, status) = (Path.Combine(world.Database.Folder.Path, "config.yaml"), new ConfigurationStatus());
        using var watcher = new ConfigurationWatcher(
            new ControlPlaneOptions { Config = path }, desk, status, world.Real, NullLogger<ConfigurationWatcher>.Instance);
        async Task<(double, int)> PollAsync(string zone)
        {
            await File.WriteAllTextAsync(path, $"settings:\n  comfortZone: {zone}");
            await watcher.PollAsync(default);
            return (Settings.ComfortZone, status.Alerts.Count);
        }

        Assert.Equal((0.6, 0), await PollAsync("0.6"));
        Assert.Equal((0.6, 0), await PollAsync("0.5"));
        Assert.Equal((0.6, 0), await PollAsync("0.55"));
        Assert.Equal((0.55, 0), await PollAsync("0.55"));
        await PollAsync("high");
        Assert.Equal((0.55, 1), await PollAsync("high"));
        Assert.Contains("config.yaml, line 2: settings.comfortZone", status.Alerts[0].Detail);
        await PollAsync("0.55");
        Assert.Equal((0.55, 0), await PollAsync("0.55"));
    }

    internal static ConfigApplier DeskOf(PlanWorld world, WebhookVault vault)
    {
        var (options, time) = (new WebhookOptions(), TimeProvider.System);
        var sender = new WebhookSender(new Receiver(), vault, options, "test", time);
        var webhooks = new WebhookDesk(
            world.Database, new WebhookStore(world.Database, options), sender, vault, world.Audit, options, time);
        var calendar = new EventDesk(world.Database, world.Audit, world.Database.Folder, time);
        return new ConfigApplier(world.Database, world.Settings, calendar, webhooks, vault, options, world.Fleet);
    }

    private Task<ConfigurationResult> ApplyAsync(string text, bool prune = false) =>
        desk.ApplyAsync(new(text, ConfigurationSample.Variables, prune), "ann", default);

    private async Task<List<string>> AuditAsync() =>
        [.. (await world.Audit.ListAsync(0, 100, default)).Reverse().Select(row => row.Action)];

    private List<T> Rows<T>(Func<ControlPlaneDb, IQueryable<T>> table)
    {
        using var db = world.Database.CreateDbContext();
        return [.. table(db)];
    }

    private static string ServerEntry(string name) => $"servers:\n  - {{name: \"{name}\", cpuMillicores: 100}}";

    private void HaveServer(string address) => world.Fleet.State = world.Fleet.State with
    {
        Nodes = [world.Fleet.State.Nodes[0] with { Aliases = address.Length > 0 ? [address] : [] }],
    };
}
