using System.Text.Json;
using System.Text.RegularExpressions;
using Deque.AxeCore.Commons;
using Microsoft.Playwright;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd;

/// <summary>The console in a browser, over the real control plane and its nodes: from the one-time link to a finished migration.</summary>
[Trait("Tier", "Slow")]
public sealed class ConsoleTests
{
    private const float Guard = BrowserPatience.Milliseconds;

    /// <summary>True when some pixel right of the line "now" is drawn: the forecast's half of the map.</summary>
    private const string AheadIsDrawn = """
        () => {
          const canvas = document.querySelector("canvas.hm-cells");
          if (!canvas || !canvas.width) return false;
          const left = Math.floor(canvas.width * 0.8);
          const data = canvas.getContext("2d").getImageData(left, 0, canvas.width - left, canvas.height).data;
          const seen = new Set();
          for (let i = 0; i < data.length; i += 4) if (data[i + 3] > 0) seen.add((data[i] << 16) | (data[i + 1] << 8) | data[i + 2]);
          return seen.size > 8;
        }
        """;

    /// <summary>True when every chart and canvas of the page has been drawn: some pixel differs from the first one.</summary>
    private const string IsDrawn = """
        () => {
          const places = [...document.querySelectorAll(".chart, .strips, .hm-canvas, canvas.hm-cells")].filter((e) => e.checkVisibility());
          // A heatmap has been drawn when cells with data were: an empty frame is drawn too.
          const heat = document.querySelector(".heatmap");
          if (heat && heat.checkVisibility() && !(+heat.querySelector("[data-known]")?.dataset.known > 0 || +heat.dataset.known > 0)) return false;
          return places.every((place) => {
            const canvas = place.tagName === "CANVAS" ? place : place.querySelector("canvas");
            if (!canvas || !canvas.width) return false;
            const data = new Uint32Array(canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height).data.buffer);
            return data.some((pixel) => pixel !== data[0]);
          });
        }
        """;

    private static readonly string Axe = new BundledAxeScriptProvider().GetScript();

    /// <summary>The axe rules whose result can change when a narrow layout hides or scrolls elements.</summary>
    private static readonly string[] LayoutRules =
        ["aria-hidden-focus", "button-name", "empty-table-header", "label", "link-name", "page-has-heading-one", "scrollable-region-focusable", "select-name"];

    /// <summary>What <see cref="Axe"/> finds, all rules, best practices too.</summary>
    private const string Violations = """
        async (only) => (await axe.run(document, { resultTypes: ["violations"], ...(only && { runOnly: only }) })).violations
          .flatMap((v) => v.nodes.map((n) => `axe ${v.id} (${v.impact}): ${v.help}: ${n.html.slice(0, 160)}`))
        """;

    /// <summary>What a screen reader, a keyboard or a narrow screen would trip over.</summary>
    internal const string Faults = """
        () => {
          const found = [];
          const shown = (e) => e.checkVisibility() && !e.closest("[aria-hidden=true]");
          const named = (e) => (e.getAttribute("aria-label") || e.getAttribute("title") || e.textContent || "").trim() || (e.labels && e.labels.length) || e.getAttribute("aria-labelledby");
          for (const e of document.querySelectorAll("button, a[href], input:not([type=hidden]), select, textarea, [role=img], [role=application]")) if (shown(e) && !named(e) && !e.placeholder) found.push("no name: " + e.outerHTML.slice(0, 120));
          for (const e of document.querySelectorAll("button button, button a, a button, [role=button] button")) found.push("control inside a control: " + e.outerHTML.slice(0, 120));
          const ids = [...document.querySelectorAll("[id]")].map((e) => e.id);
          for (const id of new Set(ids.filter((id, i) => ids.indexOf(id) !== i))) found.push("id twice: " + id);
          for (const e of document.querySelectorAll("th")) if (shown(e) && !e.textContent.trim()) found.push("empty head of a column");
          for (const e of document.querySelectorAll(".scroll")) if (innerWidth < 960 && shown(e) && !e.querySelector(".trips") && e.scrollWidth > e.clientWidth + 1) found.push("table scrolls sideways: " + e.scrollWidth + " > " + e.clientWidth + " (" + e.textContent.trim().slice(0, 60) + ")");
          if (document.documentElement.scrollWidth > innerWidth + 1) {
            const wide = [...document.querySelectorAll("body *")].filter((e) => shown(e) && e.getBoundingClientRect().right > innerWidth + 1).slice(0, 3).map((e) => e.tagName + "." + e.className);
            found.push("scrolls sideways: " + document.documentElement.scrollWidth + " > " + innerWidth + " (" + wide.join(", ") + ")");
          }
          return found;
        }
        """;

    [Fact]
    [Trait("Job", "Long")]
    public async Task A_newcomer_creates_the_administrator_sees_heat_approves_a_plan_and_watches_it_finish()
    {
        Chromium.SkipIfMissing();

        // Forecasts are most of the CPU time of a what-if replay.
        var small = new Dictionary<string, string>
        {
            ["SHARDCONSOLE_WhatIf__MaxSeries"] = "16",
            ["SHARDCONSOLE_WhatIf__ForecastMinutes"] = "240",
        };
        await using var console = await ConsoleProcess.StartAsync(small, "--demo", "--forecast-minutes", "72");
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(Chromium.Launch);
        var page = await browser.NewWatchedPageAsync(new BrowserNewPageOptions { ViewportSize = new ViewportSize { Width = 1440, Height = 900 } });
        page.Context.SetDefaultTimeout(Guard);
        page.SetDefaultNavigationTimeout(Guard);

        try
        {
            await UseAsync(page, console);
        }
        catch (Exception e) when (e is TimeoutException or PlaywrightException)
        {
            throw new TimeoutException($"{e.Message}\nat {page.Url}\n{await page.Locator("main").InnerTextAsync()}\n{console.Output}", e);
        }

        await GettingStarted.RunAsync(console, "ops-1", "a long password 1");
    }

    [Fact]
    public async Task A_page_with_faults_is_told_by_both_judges()
    {
        Chromium.SkipIfMissing();
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(Chromium.Launch);
        var page = await browser.NewWatchedPageAsync();
        await page.SetContentAsync("<main><h1 style='color: #999; background: #aaa'>Pale</h1><button></button></main>");

        Assert.Contains(await page.EvaluateAsync<string[]>(Faults), f => f.StartsWith("no name", StringComparison.Ordinal));
        var found = await AxeAsync(page, "pale");
        Assert.Contains(found, f => f.Contains("color-contrast", StringComparison.Ordinal));
        Assert.Contains(found, f => f.Contains("button-name", StringComparison.Ordinal));
    }

    private static async Task UseAsync(IPage page, ConsoleProcess console)
    {
        // Without its code the page asks for it; the whole link over the same address gives it, and a refusal does not lose it.
        var site = new Uri(console.SetupLink).GetLeftPart(UriPartial.Authority);
        await page.GotoAsync(site + "/welcome");
        await Assertions.Expect(page.Locator("input[name=code]")).ToBeVisibleAsync();
        await page.GotoAsync(console.SetupLink);
        await Assertions.Expect(page.Locator("input[name=code]")).ToBeHiddenAsync();
        await page.FillAsync("input[name=name]", "planner");
        await page.FillAsync("input[name=password]", "a long password 1");
        await page.ClickAsync("button[type=submit]");
        await Assertions.Expect(page.Locator("#welcome-error")).ToContainTextAsync("name");

        // The error is visible before the page's script has restored the code.
        await Assertions.Expect(page.Locator("input[name=code]")).ToHaveValueAsync(console.SetupLink.Split("code=")[1]);
        await page.FillAsync("input[name=name]", "ops-1");
        await page.FillAsync("input[name=password]", "a long password 1");
        await page.ClickAsync("button[type=submit]");
        await Assertions.Expect(page.Locator("h1")).ToHaveTextAsync("Overview");

        await UseKeysAsync(page);
        await TabAsync(page);
        await LoseAsync(page);
        await page.GotoAsync(site + "/heatmap");
        await page.WaitForFunctionAsync(AheadIsDrawn, null, new PageWaitForFunctionOptions { Timeout = Guard, PollingInterval = 500 });
        Assert.Equal(1, await page.Locator("canvas.hm-cells").CountAsync());

        // From the first plan on none is made by itself: the next one would take its place while it is read.
        await page.GotoAsync(site + "/plans");
        await Assertions.Expect(page.GetByText("Review plan").First).ToBeVisibleAsync();
        await SendAsync(page, "PUT", "/api/v1/settings", new { planAfterForecast = false, reason = "end-to-end test" });
        await DemoStory.PlanWaitsAsync(page, site);
        await SendAsync(page, "PATCH", "/api/v1/limits", new { cutOverLimitMs = 10_000, retainSeconds = 5 });
        await Eventually.TrueAsync("an approved plan has started a move", async () =>
        {
            // A plan ends without a move if a newer forecast makes its moves unnecessary.
            if (await ApproveAsync(page, site) && await StartsAMoveAsync(page))
            {
                return true;
            }

            await SendAsync(page, "POST", "/api/v1/plans", new { });
            return false;
        });

        // The page is opened once and never again: what ends is told to it.
        await page.GotoAsync(site + "/migrations?state=finished");
        await Assertions.Expect(page.Locator("table.grid td", new() { HasTextString = "Done" }).First).ToBeVisibleAsync();

        // The last day replayed under other choices, as an operation that the page follows.
        await page.GotoAsync(site + "/what-if");
        await page.Locator(".change .segmented button", new() { HasTextString = "24 h" }).ClickAsync();
        await page.Locator(".change button[type=submit]").ClickAsync();
        await Assertions.Expect(page.Locator(".outcomes .card")).ToHaveCountAsync(3);
        await WalkAsync(page, site, new Uri(page.Url).PathAndQuery);
        await DemoStory.PeakComesAsync(page, site);

        await page.Locator("button.avatar").ClickAsync();
        await page.GetByText("Sign out", new() { Exact = true }).First.ClickAsync();
        await Assertions.Expect(page).ToHaveURLAsync(new Regex("/sign-in"));
    }

    // Whoever goes from control to control by Tab has to see where that is. The page itself is none: it holds the focus when a new state took away the control that had it.
    private static async Task TabAsync(IPage page)
    {
        var unseen = new List<string>();
        for (var i = 0; i < 40; i++)
        {
            await page.Keyboard.PressAsync("Tab");
            unseen.Add(await page.EvaluateAsync<string>("""
                () => {
                  const e = document.activeElement;
                  const ringed = (x) => getComputedStyle(x).outlineStyle !== "none" && parseFloat(getComputedStyle(x).outlineWidth) > 0;
                  return e === document.body || e.id === "content" || ringed(e) || e.closest(".search, .find, .pick") ? "" : e.outerHTML.slice(0, 120);
                }
                """));
        }

        Assert.Equal([], unseen.Where(e => e.Length > 0));
    }

    // A server that does not answer is told long before the connection counts as closed, and so is its return.
    private static async Task LoseAsync(IPage page)
    {
        const string Pulse = "**/img/mark.svg";
        var warning = page.Locator("#no-answer");
        await Assertions.Expect(warning).ToBeHiddenAsync();
        await page.RouteAsync(Pulse, _ => Task.CompletedTask);
        await Assertions.Expect(warning).ToBeVisibleAsync();
        await Assertions.Expect(warning).ToContainTextAsync("No response from the server since ");
        await page.UnrouteAsync(Pulse);
        await Assertions.Expect(warning).ToBeHiddenAsync();
    }

    // Keys without Ctrl can be switched off, and on again by the menu item that lists them.
    private static async Task UseKeysAsync(IPage page)
    {
        var list = page.Locator(".mud-dialog .keys");
        var singles = page.Locator(".keys-switch input");
        await OpenKeysAsync(page);
        await singles.UncheckAsync();
        await page.Locator(".mud-dialog .btn").ClickAsync();
        await Assertions.Expect(list).ToHaveCountAsync(0);
        await page.Keyboard.PressAsync("?");
        await OpenKeysAsync(page);
        await Assertions.Expect(list).ToHaveCountAsync(1);
        await Assertions.Expect(singles).Not.ToBeCheckedAsync();
        await singles.CheckAsync();
        await page.Locator(".mud-dialog .btn").ClickAsync();
        await Assertions.Expect(list).ToHaveCountAsync(0);
        await page.Keyboard.PressAsync("?");
        await Assertions.Expect(singles).ToBeEnabledAsync();
        await page.Keyboard.PressAsync("Escape");
        await Assertions.Expect(list).ToHaveCountAsync(0);

        // Closed, a dialog gives the focus back to the button that opened it.
        var opener = page.GetByRole(AriaRole.Button, new() { Name = "API request" });
        await opener.FocusAsync();
        await page.Keyboard.PressAsync("Enter");
        await Assertions.Expect(page.Locator(".mud-dialog")).ToHaveCountAsync(1);
        await page.Keyboard.PressAsync("Escape");
        await Assertions.Expect(opener).ToBeFocusedAsync();
    }

    private static async Task OpenKeysAsync(IPage page)
    {
        await page.Locator("button.avatar").ClickAsync();
        await page.GetByRole(AriaRole.Menuitem, new() { Name = "Keyboard shortcuts" }).ClickAsync();
    }

    private static Task SendAsync(IPage page, string method, string path, object body) => page.EvaluateAsync(
        """
        async ([method, path, body]) => {
          const answer = await fetch(path, { method, headers: { "Content-Type": "application/json" }, body });
          if (!answer.ok) throw new Error(`${path} answered ${answer.status}: ${await answer.text()}`);
        }
        """, new[] { method, path, JsonSerializer.Serialize(body) });

    // False: none is proposed, or a newer forecast overtook the plan while it was read, so the next one is reviewed, as an operator would.
    private static async Task<bool> ApproveAsync(IPage page, string site)
    {
        var plan = await page.EvaluateAsync<string?>("async () => (await (await fetch('/api/v1/plans?state=proposed')).json()).items[0]?.id ?? null");
        if (plan is null)
        {
            return false;
        }

        await page.GotoAsync($"{site}/plans/{plan}");
        var dialog = page.Locator(".mud-dialog");
        var ask = page.GetByRole(AriaRole.Button, new() { Name = "Approve", Exact = true });
        var agree = page.Locator(".mud-dialog .btn.filled, .mud-dialog button:has-text('start now')").First;
        string state;
        while ((state = await page.EvaluateAsync<string>("async (plan) => (await (await fetch(`/api/v1/plans/${plan}`)).json()).summary.state", plan)) == "Proposed")
        {
            try
            {
                // The buttons of a plan that was overtaken are gone: nobody waits for them for long.
                await (await dialog.CountAsync() > 0 ? agree : ask).ClickAsync(new() { Timeout = 5000 });
            }
            catch (TimeoutException)
            {
                // Its state tells whether there is still something to press.
            }
        }

        return state is not ("Stale" or "Expired");
    }

    private static async Task<bool> StartsAMoveAsync(IPage page) => "moves" == await Eventually.ValueAsync(
        "the plan has started a move or has ended",
        () => page.EvaluateAsync<string?>("""
            async () => {
              const items = async (path) => (await (await fetch(path)).json()).items;
              const isOpen = (await items("/api/v1/plans")).some((plan) => ["Approved", "Scheduled", "Running"].includes(plan.state));
              return (await items("/api/v1/migrations")).length > 0 ? "moves" : isOpen ? null : "ended";
            }
            """));

    // What is still fading in would be judged by its colour of that moment, so animations are over first.
    private static async Task<IEnumerable<string>> AxeAsync(IPage page, string name, string[]? onlyRules = null)
    {
        await page.EvaluateAsync("() => Promise.all(document.getAnimations().filter((a) => a.effect.getComputedTiming().endTime !== Infinity).map((a) => a.finished.catch(() => {})))");
        if (!await page.EvaluateAsync<bool>("() => 'axe' in window"))
        {
            await page.EvaluateAsync(Axe);
        }

        var found = await page.EvaluateAsync<string[]>(Violations, onlyRules);
        return found.Select(f => $"{name}: {f}");
    }

    // Every page of the menu and those behind it, in both themes, at a desk's and at a phone's width. With SHARDCONSOLE_TEST_SCREENSHOTS=1, pictures are kept under artifacts/screenshots. All faults are told at once.
    private static async Task WalkAsync(IPage page, string site, string replay)
    {
        var pictures = Directory.CreateDirectory(Path.Combine(new DirectoryInfo(AppContext.BaseDirectory).Parent!.Parent!.Parent!.FullName, "screenshots"));
        var links = new List<string>();
        foreach (var entry in await page.Locator(".side-nav a").AllAsync())
        {
            await entry.ClickAsync();
            await Assertions.Expect(entry).ToHaveAttributeAsync("aria-current", "true");
            var title = await entry.GetAttributeAsync("title");
            await Assertions.Expect(page.Locator("h1")).ToHaveTextAsync(title == "Help" ? "Concepts" : title!);
            links.Add(new Uri(page.Url).AbsolutePath);
            links.AddRange(await page.Locator(".section-pages a:not([target])").EvaluateAllAsync<string[]>("all => all.map(a => a.pathname)"));
        }

        Assert.Equal(20, links.Count);
        await page.GotoAsync(site + "/plans");
        var plan = "/" + await page.Locator("a[href^='plans/']").First.GetAttributeAsync("href");
        string[] all =
        [
            .. links, plan!, replay, "/fleet?view=shards", "/settings?tab=policies", "/settings?tab=windows", "/settings?tab=notifications", "/access?tab=keys", "/access?tab=sessions", "/heatmap?segment=3",
        ];
        var faults = new List<string>();
        var description = (await (await page.APIRequest.GetAsync(site + "/swagger/v1/swagger.json", new() { Timeout = Guard })).JsonAsync())!.Value;

        await page.AddInitScriptAsync(Axe);
        foreach (var link in all)
        {
            var path = link == plan ? "plan" : link == replay ? "what-if-replayed" : link.Trim('/').Length == 0 ? "overview" : link.Trim('/').Replace('?', '-').Replace('=', '-');
            async Task<string> PictureAsync(string layout, string theme)
            {
                var name = $"{path}-{layout}{theme}";
                await Assertions.Expect(page.Locator("html")).ToHaveAttributeAsync("data-theme", theme);
                await page.WaitForFunctionAsync(IsDrawn, null, new PageWaitForFunctionOptions { Timeout = Guard, PollingInterval = 250 });
                if (Environment.GetEnvironmentVariable("SHARDCONSOLE_TEST_SCREENSHOTS") == "1")
                {
                    await page.ScreenshotAsync(new PageScreenshotOptions { Path = Path.Combine(pictures.FullName, name + ".png") });
                }

                return name;
            }

            async Task JudgeAsync(string shown, string[]? onlyRules)
            {
                faults.AddRange((await page.EvaluateAsync<string[]>(Faults)).Select(f => $"{shown}: {f}"));
                faults.AddRange(await AxeAsync(page, shown, onlyRules));
            }

            await page.SetViewportSizeAsync(1280, 800);
            await page.EmulateMediaAsync(new PageEmulateMediaOptions { ColorScheme = ColorScheme.Dark, ReducedMotion = ReducedMotion.Reduce });
            await page.GotoAsync(site + link);
            await Assertions.Expect(page.Locator("h1")).ToHaveCountAsync(1);
            await Assertions.Expect(page.Locator(".face-loading")).ToHaveCountAsync(0);
            await page.EvaluateAsync("() => document.querySelectorAll('details.advanced').forEach((fold) => { fold.open = true; })");
            await JudgeAsync(await PictureAsync("", "dark"), null);

            // The other theme changes only colours and the phone only the layout, so each runs only the rules on those.
            await page.EmulateMediaAsync(new PageEmulateMediaOptions { ColorScheme = ColorScheme.Light });
            faults.AddRange(await AxeAsync(page, await PictureAsync("", "light"), ["color-contrast", "link-in-text-block"]));
            faults.AddRange(link.EndsWith("concepts", StringComparison.Ordinal) ? [] : await ShownCalls.FaultsAsync(page, site, description));
            await page.SetViewportSizeAsync(390, 844);
            await page.EvaluateAsync("() => new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)))");
            await JudgeAsync(await PictureAsync("phone-", "light"), LayoutRules);
        }

        Assert.True(faults.Count == 0, string.Join(Environment.NewLine, faults));

        // A page that is opened on a phone starts with the menu closed.
        await page.GotoAsync(site);
        await Assertions.Expect(page.Locator(".side")).ToHaveClassAsync(new Regex("mud-drawer--closed"));
        await page.SetViewportSizeAsync(1440, 900);
    }
}
