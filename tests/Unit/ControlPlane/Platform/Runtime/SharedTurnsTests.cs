using System.Threading.Channels;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.Unit.ControlPlane.Platform.Runtime;

/// <summary>Who asks for a forecast gets one of what there was when they asked, and no more are made than that takes.</summary>
public sealed class SharedTurnsTests
{
    private readonly Channel<TaskCompletionSource<bool>> begun = Channel.CreateUnbounded<TaskCompletionSource<bool>>();
    private readonly List<CancellationToken> tokens = [];
    private readonly SharedTurns turns;
    private long version;

    public SharedTurnsTests() => turns = new SharedTurns(() => version);

    [Fact]
    public async Task Callers_share_the_turn_under_way()
    {
        var (first, second) = (Ask(), Ask());
        (await NextAsync()).SetResult(true);
        Assert.True(await first);
        Assert.True(await second);
        Assert.Equal((0, 1L), (begun.Reader.Count, turns.Merged));
    }

    [Fact]
    public async Task Who_need_not_wait_leaves_it_at_the_turn_under_way()
    {
        Assert.False(turns.TryLeave());
        var first = Ask();
        var running = await NextAsync();
        Assert.True(turns.TryLeave());
        Assert.True(turns.TryLeave());
        running.SetResult(true);
        Assert.True(await first);
        Assert.False(turns.TryLeave());
        Assert.Equal((0, 2L), (begun.Reader.Count, turns.Merged));
    }

    [Fact]
    public async Task A_turn_that_began_before_what_the_caller_knows_of_is_followed_by_one_more()
    {
        var first = Ask();
        version++;
        var second = Ask();
        (await NextAsync()).SetResult(true);
        Assert.True(await first);
        var next = await NextAsync();
        Assert.False(second.IsCompleted);
        next.SetResult(true);
        Assert.True(await second);
    }

    [Fact]
    public async Task A_turn_that_began_before_a_change_is_not_enough_for_a_caller_that_need_not_wait()
    {
        var first = Ask();
        version--;

        Assert.False(turns.TryLeave());

        (await NextAsync()).SetResult(true);
        Assert.True(await first);
    }

    [Fact]
    public async Task A_joined_turn_that_made_nothing_is_followed_by_one_more_and_an_own_one_is_not()
    {
        var (first, second) = (Ask(), Ask());
        (await NextAsync()).SetResult(false);
        Assert.False(await first);
        (await NextAsync()).SetResult(false);
        Assert.False(await second);
        Assert.Equal(0, begun.Reader.Count);
    }

    [Fact]
    public async Task A_turn_is_cancelled_when_the_last_caller_gives_up_and_is_joined_by_nobody_then()
    {
        using var impatient = new CancellationTokenSource();
        var (first, second) = (turns.RunAsync(Begin, impatient.Token), turns.RunAsync(Begin, impatient.Token));
        var abandoned = await NextAsync();
        Assert.False(tokens[0].IsCancellationRequested);
        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second);
        Assert.True(tokens[0].IsCancellationRequested);

        var third = Ask();
        (await NextAsync()).SetResult(true);
        Assert.True(await third);
        abandoned.SetCanceled();
    }

    [Fact]
    public async Task A_caller_who_gives_up_ends_the_turn_for_nobody()
    {
        using var impatient = new CancellationTokenSource();
        var first = turns.RunAsync(Begin, impatient.Token);
        var second = Ask();
        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        var turn = await NextAsync();
        Assert.False(tokens[0].IsCancellationRequested);
        turn.SetResult(true);
        Assert.True(await second);
        Assert.Equal(0, begun.Reader.Count);
    }

    private ValueTask<TaskCompletionSource<bool>> NextAsync() => begun.Reader.ReadAsync();

    private Task<bool> Ask() => turns.RunAsync(Begin, CancellationToken.None);

    private Task<bool> Begin(CancellationToken cancellation)
    {
        tokens.Add(cancellation);
        var turn = new TaskCompletionSource<bool>();
        begun.Writer.TryWrite(turn);
        return turn.Task;
    }
}
