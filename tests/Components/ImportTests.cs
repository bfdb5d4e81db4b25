using Bunit;
using Microsoft.AspNetCore.Components.Forms;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Pages.Import;

namespace ShardConsole.Components;

/// <summary>Query logs: how they are sent, and taken back.</summary>
public sealed class ImportTests : ConsoleContext
{
    private ImportRow Done => new(4, "week.csv.gz", "done", 10, 10, 3, 0, [], Cluster.Now.AddDays(-7), Cluster.Now, null, Cluster.Now);

    [Fact]
    public async Task A_log_is_sent_as_it_was_chosen_and_the_field_is_free_again()
    {
        Render<MudPopoverProvider>();
        var page = RenderAs<ImportPage>("operator");

        await page.FindComponent<Pick>().InvokeAsync(() => page.FindComponent<Pick>().Instance.OnPick.InvokeAsync("End now"));
        await page.Find("input[type=checkbox]").ChangeAsync(new() { Value = true });
        await ChooseAsync(page, "timestamp,key,op\n2026-03-01T08:00:00Z,a,GET\n2026-03-01T09:00:00Z,b,SET\n");
        Assert.Contains("first 2 requests", TextOf(page), StringComparison.Ordinal);
        Assert.Contains("2 keys, 1 read, 1 write", TextOf(page), StringComparison.Ordinal);
        Assert.Empty(Desks.Asked);
        await page.FindAll("button").Single(b => b.TextContent == "Import week.csv").ClickAsync(new());

        page.WaitForAssertion(() => Assert.Equal(["upload week.csv 71 EndNow over measured by ops-1"], Desks.Asked));
        Assert.Contains("shifted to end now", TextOf(page), StringComparison.Ordinal);
        page.WaitForAssertion(() => Assert.Empty(page.FindAll(".mud-chip")));
    }

    [Fact]
    public async Task A_sampled_log_is_sent_with_its_sampling_once_that_is_a_whole_number()
    {
        Render<MudPopoverProvider>();
        var page = RenderAs<ImportPage>("operator");
        await ChooseAsync(page, "timestamp,key,op\n2026-03-01T08:00:00Z,a,GET\n");

        await page.Find(".sample input[type=number]").InputAsync(new() { Value = "0.5" });
        Assert.Contains("The sampling must be a whole number", TextOf(page), StringComparison.Ordinal);
        await page.Find(".sample input[type=number]").InputAsync(new() { Value = "1000" });
        await page.FindAll("button").Single(b => b.TextContent == "Import week.csv").ClickAsync(new());

        page.WaitForAssertion(() => Assert.Equal(["upload week.csv 44 Auto times 1000 by ops-1"], Desks.Asked));
    }

    [Fact]
    public async Task A_file_that_is_no_log_is_refused_before_it_is_sent()
    {
        Render<MudPopoverProvider>();
        var page = RenderAs<ImportPage>("operator");

        await ChooseAsync(page, "dear diary\n");

        Assert.Contains("No request could be read", TextOf(page), StringComparison.Ordinal);
        Assert.DoesNotContain(page.FindAll("button"), b => b.TextContent.StartsWith("Import ", StringComparison.Ordinal));
        await page.FindAll("button").Single(b => b.TextContent == "Discard").ClickAsync(new());
        Assert.DoesNotContain("week.csv", TextOf(page), StringComparison.Ordinal);
        Assert.Empty(Desks.Asked);
    }

    [Fact]
    public async Task Columns_that_are_not_recognised_are_named_by_hand()
    {
        Render<MudPopoverProvider>();
        var page = RenderAs<ImportPage>("operator");

        await ChooseAsync(page, "shop;when;thing;verb\nberlin;2026-03-01T08:00:00Z;a;GET\nberlin;2026-03-01T09:00:00Z;b;SET\n");
        string[] Roles() => [.. page.FindAll(".mapping select").Select(s => s.GetAttribute("value")!)];
        Assert.Equal(["ignore", "time", "key", "operation"], Roles());
        await page.FindAll(".mapping select")[0].ChangeAsync(new() { Value = "key" });
        Assert.Equal(["key", "time", "ignore", "operation"], Roles());
        Assert.Contains("1 key, 1 read, 1 write", TextOf(page), StringComparison.Ordinal);
        await page.FindAll(".mapping select")[2].ChangeAsync(new() { Value = "key" });
        Assert.Contains("first 2 requests", TextOf(page), StringComparison.Ordinal);
        Assert.Contains("2 keys, 1 read, 1 write", TextOf(page), StringComparison.Ordinal);
        Assert.Contains("&columns=-%3Btimestamp%3Bkey%3Bop", page.FindComponent<PageHead>().Instance.Calls![0].Call.Path, StringComparison.Ordinal);

        await page.FindAll("button").Single(b => b.TextContent == "Import week.csv").ClickAsync(new());
        page.WaitForAssertion(() => Assert.EndsWith("Auto as -;timestamp;key;op by ops-1", Assert.Single(Desks.Asked), StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_done_import_is_taken_back_after_its_dialog_said_what_goes()
    {
        Desks.Imports.Add(Done);
        var dialogs = Render<MudDialogProvider>();
        var page = RenderAs<ImportPage>("operator");

        var opening = page.FindAll("td.acts button").Single(b => b.TextContent == "Delete").ClickAsync(new());
        dialogs.WaitForElement(".mud-dialog");
        Assert.Contains("The history of week.csv.gz is deleted", TextOf(dialogs), StringComparison.Ordinal);
        Assert.Empty(Desks.Asked);
        await dialogs.FindAll(".mud-dialog-actions button").Single(b => b.TextContent.Trim() == "Delete import").ClickAsync(new());
        await opening;

        Assert.Equal(["take import 4 back by ops-1"], Desks.Asked);
    }

    [Fact]
    public void Generated_history_has_no_bytes_of_a_file_and_does_not_count_as_a_log()
    {
        Desks.Imports.Add(new ImportRow(1, "Generated history (demo)", "done", 0, 0, 0, 0, [], Cluster.Now.AddDays(-14), Cluster.Now, null, Cluster.Now));
        var page = RenderAs<ImportPage>("operator");

        Assert.Contains("generated data", TextOf(page), StringComparison.Ordinal);
        Assert.DoesNotContain("0 B", TextOf(page).Replace('\u00A0', ' '), StringComparison.Ordinal);
        Assert.Contains("Forecasts use generated data", TextOf(page), StringComparison.Ordinal);

        Desks.Imports.Add(Done);
        page = RenderAs<ImportPage>("operator");
        Assert.Contains("3 requests imported from 1 log.", TextOf(page).Replace('\u00A0', ' '), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_ambiguous_date_is_settled_by_the_time_format()
    {
        Render<MudPopoverProvider>();
        var page = RenderAs<ImportPage>("operator");

        await ChooseAsync(page, "timestamp,key,op\n01/02/2026 08:00,a,GET\n");
        Assert.Contains("day first or month first", TextOf(page), StringComparison.Ordinal);
        await page.Find(".sample .field select").ChangeAsync(new() { Value = "DayFirst" });
        await page.Find(".sample .field input").ChangeAsync(new() { Value = "Europe/Berlin" });

        Assert.Contains("2026-02-01 07:00:00Z", TextOf(page), StringComparison.Ordinal);
        Assert.EndsWith("&zone=Europe%2FBerlin&timeFormat=dayFirst", page.FindComponent<PageHead>().Instance.Calls![0].Call.Path, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Events_of_a_file_are_shown_and_then_imported()
    {
        var dialogs = Render<MudDialogProvider>();
        var service = Microsoft.Extensions.DependencyInjection.ServiceProviderServiceExtensions.GetRequiredService<IDialogService>(Services);
        var open = dialogs.InvokeAsync(() => EventImportDialog.OpenAsync(service, "UTC", Cluster.Now, "ann"));
        dialogs.WaitForElement("input[type=file]");
        var input = dialogs.FindComponent<InputFile>();
        var file = new TextFile("sales.csv", "name,scope,rule,minutes,factor\nSale,all,daily 09:00,60,3\n"u8.ToArray());

        await input.InvokeAsync(() => input.Instance.OnChange.InvokeAsync(new InputFileChangeEventArgs([file])));
        Assert.Contains("daily 09:00", TextOf(dialogs), StringComparison.Ordinal);
        Assert.Empty(Events.Asked);
        await dialogs.Find(".mud-dialog-actions .filled").ClickAsync(new());
        await open;

        Assert.Equal(["import Sale daily 09:00 UTC 3 by ann"], Events.Asked);
    }

    [Fact]
    public void A_viewer_sees_imports_and_nothing_to_press()
    {
        Desks.Imports.Add(Done);
        var page = RenderAs<ImportPage>("viewer");

        Assert.Contains("week.csv.gz", TextOf(page), StringComparison.Ordinal);
        Assert.Empty(page.FindAll("input[type=file]"));
        Assert.Empty(page.FindAll("td.acts button"));
    }

    private static Task ChooseAsync(IRenderedComponent<ImportPage> page, string text)
    {
        var upload = page.FindComponent<MudFileUpload<IBrowserFile>>();
        return upload.InvokeAsync(() => upload.Instance.FilesChanged.InvokeAsync(new TextFile("week.csv", System.Text.Encoding.UTF8.GetBytes(text))));
    }

    /// <summary>A file that may be opened more than once, as a browser's may.</summary>
    private sealed class TextFile(string name, byte[] content) : IBrowserFile
    {
        public string Name => name;

        public DateTimeOffset LastModified => DateTimeOffset.UnixEpoch;

        public long Size => content.Length;

        public string ContentType => "text/csv";

        public Stream OpenReadStream(long maxAllowedSize = 512000, CancellationToken cancellationToken = default) => new MemoryStream(content);
    }
}
