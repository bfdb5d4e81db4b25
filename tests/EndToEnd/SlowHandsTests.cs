using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd;

/// <summary>The console for who has no mouse, presses twice or sits at the end of a slow line; over a simulated fleet. What goes to the server is counted on the circuit's own line.</summary>
[Trait("Tier", "Slow")]
[Collection<SharedConsole>]
public sealed partial class SlowHandsTests(SharedConsole shared) : IAsyncLifetime
{
    private const float Guard = BrowserPatience.Milliseconds;

    private readonly CircuitLine line = new();
    private ConsoleProcess console = null!;
    private IPage page = null!;

    public async ValueTask InitializeAsync()
    {
        Chromium.SkipIfMissing();
        page = await shared.NewPageAsync();
        console = shared.Process;
        page.SetDefaultTimeout(Guard);
        page.SetDefaultNavigationTimeout(Guard);
        await line.AttachAsync(page);
    }

    public async ValueTask DisposeAsync()
    {
        if (page is not null)
        {
            await page.Context.DisposeAsync();
        }
    }

    [Fact]
    public async Task What_is_typed_while_an_answer_is_on_its_way_is_not_written_over_by_it()
    {
        await page.GotoAsync(new Uri(new Uri(console.SetupLink), "/fleet").ToString());
        var find = page.GetByRole(AriaRole.Searchbox, new() { Name = "Filter nodes" });
        await NoteWrittenAsync(find);

        await line.HoldAsync();
        await find.PressSequentiallyAsync("n-0");
        await line.ReleaseAsync();

        await Assertions.Expect(page).ToHaveURLAsync(new Regex("find=n-0$"));
        await Assertions.Expect(find).ToHaveValueAsync("n-0");
        Assert.Empty(await page.EvaluateAsync<string[]>("() => window.written"));
    }

    [Fact]
    public async Task The_time_slider_is_not_put_back_while_its_address_is_on_its_way()
    {
        await page.GotoAsync(new Uri(new Uri(console.SetupLink), "/fleet").ToString());
        var slider = page.Locator("#fleet-at");
        await NoteWrittenAsync(slider);
        await slider.FocusAsync();

        await line.HoldAsync();
        for (var i = 0; i < 3; i++)
        {
            await page.Keyboard.PressAsync("ArrowRight");
        }

        await line.ReleaseAsync();

        // Time goes on, and may rightly write one step less; never the beginning.
        await Assertions.Expect(page).ToHaveURLAsync(new Regex("at="));
        Assert.DoesNotContain("0", await page.EvaluateAsync<string[]>("() => window.written"));
    }

    [Fact]
    public async Task A_setting_stays_as_it_is_typed_while_somebody_else_saves_it()
    {
        await page.GotoAsync(new Uri(new Uri(console.SetupLink), "/settings").ToString());
        var field = page.Locator("#set-comfortZone");
        await field.FocusAsync();
        await page.Keyboard.PressAsync("Control+A");
        await page.Keyboard.TypeAsync("6");
        Assert.Equal(200, await page.EvaluateAsync<int>(
            "async () => (await fetch('/api/v1/settings', { method: 'PUT', headers: { 'Content-Type': 'application/json' }, body: '{\"comfortZone\":0.5,\"reason\":\"somebody else\"}' })).status"));

        await Assertions.Expect(page.Locator(".setting-field em")).ToHaveTextAsync("50 was saved meanwhile");
        await page.Keyboard.TypeAsync("5");
        await Assertions.Expect(field).ToHaveValueAsync("65");
        await page.Keyboard.PressAsync("Tab");
        await Assertions.Expect(page.Locator(".changes")).ToContainTextAsync("50 % → 65 %");
    }

    [Fact]
    public async Task A_day_is_typed_digit_by_digit_and_no_answer_is_written_over_it()
    {
        await page.GotoAsync(new Uri(new Uri(console.SetupLink), "/events").ToString());
        await page.Locator("main").GetByRole(AriaRole.Button, new() { Name = "Add event" }).ClickAsync();
        var dialog = page.Locator(".mud-dialog");
        var day = dialog.GetByLabel("Date", new() { Exact = true });
        await NoteWrittenAsync(day);
        await day.FocusAsync();

        await page.Keyboard.PressAsync("Control+A");
        var wanted = TimeProvider.System.GetUtcNow().AddDays(40);
        await line.HoldAsync();
        await page.Keyboard.TypeAsync(wanted.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture));
        await line.ReleaseAsync();
        await dialog.GetByLabel("Start time").FillAsync("09:30");

        await Assertions.Expect(dialog).ToContainTextAsync(wanted.ToString("'Next: 'ddd d MMM' 09:30'", CultureInfo.InvariantCulture));
        Assert.Empty(await page.EvaluateAsync<string[]>("() => window.written"));
    }

    [Fact]
    public async Task A_link_that_announces_an_event_opens_its_dialog_in_a_new_tab_too()
    {
        await page.GotoAsync(new Uri(new Uri(console.SetupLink), "/events?announce=segments%204").ToString());

        await Assertions.Expect(page.Locator(".mud-dialog").GetByLabel("Scope")).ToHaveValueAsync("segments 4");
        await Assertions.Expect(page).ToHaveURLAsync(new Regex("/events$"));
    }

    [Fact]
    public async Task Months_are_turned_as_often_as_the_button_is_pressed()
    {
        await page.GotoAsync(new Uri(new Uri(console.SetupLink), "/events?month=2027-01").ToString());
        var next = page.GetByRole(AriaRole.Button, new() { Name = "Next month" });
        await Assertions.Expect(page.Locator(".toolbar .month")).ToHaveTextAsync("January 2027");

        await line.HoldAsync();
        for (var i = 0; i < 3; i++)
        {
            await next.ClickAsync();
        }

        await line.ReleaseAsync();
        await Assertions.Expect(page.Locator(".toolbar .month")).ToHaveTextAsync("April 2027");
    }

    [Fact]
    public async Task Enter_in_the_search_goes_to_what_is_found_for_all_letters_however_soon_it_is_pressed()
    {
        await page.GotoAsync(new Uri(new Uri(console.SetupLink), "/audit").ToString());
        await Assertions.Expect(page.Locator("h1")).ToHaveTextAsync("Audit");
        await page.Locator("#search-input").FocusAsync();

        await line.HoldAsync();
        await page.Keyboard.TypeAsync("s-07");
        await page.Keyboard.PressAsync("Enter");
        await line.ReleaseAsync();

        await Assertions.Expect(page).ToHaveURLAsync(new Regex("/heatmap\\?order=hot&shard=7$"));
    }

    [Fact]
    public async Task A_dialog_opened_by_a_key_does_not_give_the_focus_to_a_field_that_was_left_before()
    {
        await page.GotoAsync(new Uri(new Uri(console.SetupLink), "/audit").ToString());
        await Assertions.Expect(page.Locator("h1")).ToHaveTextAsync("Audit");
        await page.Locator("#search-input").FocusAsync();
        await page.Locator("#search-input").BlurAsync();

        await page.Keyboard.PressAsync("?");
        await Assertions.Expect(page.Locator(".mud-dialog")).ToBeVisibleAsync();
        await page.Keyboard.PressAsync("Escape");
        await Assertions.Expect(page.Locator(".mud-dialog")).ToHaveCountAsync(0);

        Assert.Equal("content", await page.EvaluateAsync<string>("document.activeElement.id"));
    }

    [Fact]
    public async Task What_the_search_finds_stays_inside_the_window()
    {
        await page.GotoAsync(new Uri(new Uri(console.SetupLink), "/audit").ToString());
        await Assertions.Expect(page.Locator("h1")).ToHaveTextAsync("Audit");
        await page.Locator("#search-input").FocusAsync();
        await page.Keyboard.TypeAsync("s-07");
        await Assertions.Expect(page.Locator(".search-hits .hit").First).ToBeVisibleAsync();

        var box = (await page.Locator(".search-hits").BoundingBoxAsync())!;
        Assert.InRange(box.X + box.Width, 0, page.ViewportSize!.Width);
    }

    /// <summary>What the page writes into a field from now on is kept in "window.written".</summary>
    private static Task NoteWrittenAsync(ILocator field) => field.EvaluateAsync("""
        field => {
            const { get, set } = Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, 'value');
            window.written = [];
            Object.defineProperty(field, 'value', { get, set(text) { window.written.push(text); set.call(this, text); } });
        }
        """);

    [Fact]
    public async Task A_button_that_is_pressed_twice_on_a_slow_line_acts_once_and_the_page_says_that_it_waits()
    {
        await page.GotoAsync(new Uri(new Uri(console.SetupLink), "/plans").ToString());
        var make = page.GetByRole(AriaRole.Button, new() { Name = "Make a plan now" });
        await Assertions.Expect(make).ToBeEnabledAsync();
        var before = await line.SentAsync("\"type\":\"click\"");

        // The page says it for some seconds only: who looks late is told by what was noted.
        await page.EvaluateAsync("() => new MutationObserver(() => { window.waited ||= 'waits' in document.documentElement.dataset; }).observe(document.documentElement, { attributes: true })");
        await line.HoldAsync();
        await make.DblClickAsync();
        await page.WaitForFunctionAsync("() => window.waited", null, new() { Timeout = Guard, PollingInterval = 250 });
        await line.ReleaseAsync();

        await Assertions.Expect(page.Locator("html[data-waits]")).ToHaveCountAsync(0);
        Assert.Equal(before + 1, await line.SentAsync("\"type\":\"click\""));
    }

    [Fact]
    public async Task A_page_that_a_new_server_does_not_know_is_loaded_again_by_itself()
    {
        var address = new Uri(new Uri(console.SetupLink), "/plans?state=past").ToString();
        await page.GotoAsync(address);
        await Assertions.Expect(page.Locator("h1")).ToHaveTextAsync("Plans");

        await BecomeStrangersAsync("Plans");

        Assert.Equal(address, page.Url);
    }

    [Fact]
    public async Task What_was_typed_in_a_dialog_is_in_it_again_after_the_page_was_loaded_again_but_no_password()
    {
        await page.GotoAsync(new Uri(new Uri(console.SetupLink), "/access").ToString());
        var add = page.Locator("main").GetByRole(AriaRole.Button, new() { Name = "Add user" });
        var (name, password, role) = (page.Locator(".mud-dialog input[autocomplete=off]"), page.Locator(".mud-dialog input[type=password]"), page.Locator(".mud-dialog").GetByLabel("Operator"));
        await add.ClickAsync();
        await name.FillAsync("ben");
        await password.FillAsync("a long password 2");
        await role.CheckAsync();

        await BecomeStrangersAsync("Users and API keys");

        var kept = page.Locator("#kept-draft");
        await Assertions.Expect(kept).ToContainTextAsync("“Add user” is kept");
        await add.ClickAsync();
        await Assertions.Expect(name).ToHaveValueAsync("ben");
        await Assertions.Expect(role).ToBeCheckedAsync();
        await Assertions.Expect(password).ToHaveValueAsync("");
        await Assertions.Expect(kept).ToBeHiddenAsync();

        // Closed, it is forgotten.
        await page.Keyboard.PressAsync("Escape");
        await Assertions.Expect(name).ToHaveCountAsync(0);
        await BecomeStrangersAsync("Users and API keys");
        await add.ClickAsync();
        await Assertions.Expect(name).ToHaveValueAsync("");
    }

    [Fact]
    public async Task A_dialog_holds_the_keyboard_and_gives_it_back_to_the_button_in_a_row_that_opened_it()
    {
        await page.GotoAsync(new Uri(new Uri(console.SetupLink), "/fleet").ToString());
        var drain = page.Locator("main button[title^='Drain n']").First;
        await drain.FocusAsync();
        await page.Keyboard.PressAsync("Enter");
        var dialog = page.Locator(".mud-dialog");
        await Assertions.Expect(dialog.GetByRole(AriaRole.Button, new() { Name = "Back" })).ToBeFocusedAsync();

        // Held back, the server cannot catch a hand that is quicker than the line.
        await line.HoldAsync();
        foreach (var key in (string[])["Tab", "Tab", "Tab", "Tab", "Tab", "Tab", "Shift+Tab", "Shift+Tab", "Shift+Tab", "Shift+Tab", "Shift+Tab", "Shift+Tab"])
        {
            await page.Keyboard.PressAsync(key);
            Assert.True(await page.EvaluateAsync<bool>("() => document.activeElement.closest('.mud-dialog') !== null && document.activeElement.matches('button, textarea')"), $"{key} left the dialog's controls.");
        }

        await line.ReleaseAsync();
        await page.Keyboard.PressAsync("Escape");
        await Assertions.Expect(dialog).ToHaveCountAsync(0);
        await Assertions.Expect(drain).ToBeFocusedAsync();
    }

    // What the framework says when its connection stands again and the circuit is not there any more: the server was started anew.
    private async Task BecomeStrangersAsync(string title)
    {
        await page.EvaluateAsync("() => { window.before = true; document.getElementById('components-reconnect-modal').dispatchEvent(new CustomEvent('components-reconnect-state-changed', { detail: { state: 'rejected' } })); }");
        await page.WaitForFunctionAsync("title => !window.before && document.querySelector('h1')?.textContent === title", title, new() { Timeout = Guard, PollingInterval = 250 });
    }
}
