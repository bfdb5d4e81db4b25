using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Startup;
using ShardConsole.Unit.Support;
using ShardConsole.Unit.Tidy;

namespace ShardConsole.Unit.ControlPlane.Platform.Runtime;

public sealed class SteadyWorkTests
{
    private readonly FakeTimeProvider time = TestClock.Real();
    private readonly Said log = new();

    [Fact]
    public async Task Work_that_fails_unexpectedly_is_named_and_begins_anew_after_a_pause_that_grows()
    {
        var runs = new List<CancellationToken>();
        await EndAsync(SteadyWork.KeepAsync(
            run =>
            {
                // What the run before has left going is at its end by now.
                Assert.All(runs, before => Assert.True(before.IsCancellationRequested));
                runs.Add(run);
                return runs.Count < 4 ? throw new InvalidOperationException() : Task.CompletedTask;
            },
            log, time, default));

        Assert.Equal([.. new[] { 1, 2, 4 }.Select(s => $"Something unexpected went wrong; this service begins anew in {s} s")], log.Failures);
        Assert.Equal(4, runs.Count);
    }

    [Fact]
    public async Task Pauses_do_not_grow_for_ever()
    {
        var runs = 0;
        await EndAsync(SteadyWork.KeepAsync(_ => ++runs < 10 ? throw new InvalidOperationException() : Task.CompletedTask, log, time, default));
        Assert.EndsWith(" 60 s", log.Failures[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task It_ends_with_the_program_and_with_what_a_person_has_to_put_right()
    {
        using var stop = new CancellationTokenSource();
        var kept = SteadyWork.KeepAsync(run => Task.Delay(Timeout.Infinite, run), log, time, stop.Token);
        await stop.CancelAsync();
        await kept;
        await Assert.ThrowsAsync<StartupException>(() => SteadyWork.KeepAsync(_ => throw new StartupException("another folder"), log, time, default));
        Assert.Empty(log.Failures);
    }

    [Fact]
    public async Task Of_things_done_side_by_side_none_goes_on_alone()
    {
        var ended = new TaskCompletionSource();
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => SteadyWork.TogetherAsync(
            default,
            async all =>
            {
                await using var _ = all.Register(ended.SetResult);
                await ended.Task;
                all.ThrowIfCancellationRequested();
            },
            _ => throw new InvalidOperationException("one")));
        Assert.Equal("one", failure.Message);
    }

    [Fact]
    public void Every_background_service_of_the_control_plane_is_kept_going()
    {
        var services = Repository.SourceFiles("ControlPlane").Select(f => (File: Repository.Relative(f), Text: File.ReadAllText(f))).Where(f => f.Text.Contains(" BackgroundService", StringComparison.Ordinal)).ToList();

        Assert.True(services.Count > 10, "Background services are found by their base class; it seems to have another name.");
        Assert.Equal([], services.Where(s => !Regex.IsMatch(s.Text, @"ExecuteAsync\(CancellationToken stoppingToken\) => (SteadyWork\.KeepAsync\(|Task\.WhenAll\((\s*SteadyWork\.KeepAsync\([^()]*\),?)+\);)")).Select(s => s.File));
    }

    private async Task EndAsync(Task work)
    {
        while (!work.IsCompleted)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            await Task.Yield();
        }

        await work;
    }

    private sealed class Said : ILogger
    {
        public List<string> Failures { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (exception is not null)
            {
                Failures.Add(formatter(state, exception));
            }
        }
    }
}
