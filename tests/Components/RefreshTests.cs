using Bunit;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Dashboard.Live;
using ShardConsole.ControlPlane.Dashboard.Pages.Plans;
using ShardConsole.ControlPlane.Dashboard.Pages.WhatIf;

namespace ShardConsole.Components;

/// <summary>Automatic refresh on a control plane that is short of CPU.</summary>
public sealed class RefreshTests : ConsoleContext
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider time;

    public RefreshTests()
        : this(new FakeTimeProvider())
    {
    }

    private RefreshTests(FakeTimeProvider time)
        : base(time) => this.time = time;

    [Fact]
    public async Task A_busy_dispatcher_gets_one_refresh_however_many_changes_arrive()
    {
        var page = RenderAs<PlansPage>("viewer");
        var before = Desks.Reads;

        await WhileBusyAsync(Cluster.RaiseChanged);

        Assert.Equal(before + 1, await page.InvokeAsync(() => Desks.Reads));
    }

    [Fact]
    public async Task A_busy_dispatcher_gets_one_refresh_of_a_replay_s_progress()
    {
        var page = RenderAs<WhatIfPage>("viewer");
        var before = WhatIf.Reads;

        await WhileBusyAsync(WhatIf.RaiseChanged);

        Assert.Equal(before + 1, await page.InvokeAsync(() => WhatIf.Reads));
    }

    [Theory]
    [InlineData(0, 1000)]
    [InlineData(100, 900)]
    [InlineData(200, 800)]
    [InlineData(500, 2000)]
    [InlineData(3000, 12_000)]
    [InlineData(60_000, 15_000)]
    public void A_change_during_a_refresh_is_shown_after_a_pause_that_grows_with_its_duration(int tookMs, int pauseMs)
    {
        var started = new List<TaskCompletionSource>();
        using var timer = new RefreshTimer(time, () => Second, () =>
        {
            started.Add(new TaskCompletionSource());
            return started[^1].Task;
        });
        timer.Request();
        OnOwnThread(() => time.Advance(Second));

        timer.Request();
        time.Advance(TimeSpan.FromMilliseconds(tookMs));
        OnOwnThread(Assert.Single(started).SetResult);

        time.Advance(TimeSpan.FromMilliseconds(pauseMs - 1));
        Assert.Single(started);
        time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal(2, started.Count);
    }

    [Fact]
    public void Only_a_request_starts_a_refresh_also_after_one_has_failed()
    {
        var refreshes = 0;
        using var timer = new RefreshTimer(time, () => Second, () =>
        {
            refreshes++;
            return Task.FromCanceled(new CancellationToken(true));
        });

        timer.Request();
        time.Advance(Second);
        time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(1, refreshes);

        timer.Request();
        time.Advance(Second);
        Assert.Equal(2, refreshes);
    }

    // A new thread has no synchronization context, so continuations run before it ends.
    private static void OnOwnThread(Action action)
    {
        var thread = new Thread(() => action());
        thread.Start();
        thread.Join();
    }

    private Task WhileBusyAsync(Action change) => Renderer.Dispatcher.InvokeAsync(() => OnOwnThread(() =>
    {
        for (var i = 0; i < 60; i++)
        {
            change();
            time.Advance(Second);
        }
    }));
}
