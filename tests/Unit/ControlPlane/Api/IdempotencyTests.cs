using System.Text;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Api;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>What is remembered of requests with an Idempotency-Key, also by the next process.</summary>
public sealed class IdempotencyTests : IDisposable
{
    private static readonly KeptAnswer Done = new(200, new Dictionary<string, string?[]> { ["ETag"] = ["\"7\""] }, "{}");

    private readonly Microsoft.Extensions.Time.Testing.FakeTimeProvider time = TestClock.Real();
    private readonly TestDatabase database = new();
    private readonly EphemeralDataProtectionProvider protection = new();
    private readonly List<IdempotencyStore> stores = [];

    public void Dispose()
    {
        stores.ForEach(s => s.Dispose());
        database.Dispose();
    }

    [Fact]
    public async Task An_answer_is_remembered_for_a_day()
    {
        var store = Start();
        Assert.Equal(ClaimKind.First, (await store.BeginAsync("a", "x")).Kind);
        Assert.Equal(ClaimKind.UnderWay, (await store.BeginAsync("a", "x")).Kind);
        await store.CompleteAsync("a", Done);

        Assert.Equal(ClaimKind.Answered, (await store.BeginAsync("a", "x")).Kind);
        Assert.Equal(ClaimKind.Different, (await store.BeginAsync("a", "y")).Kind);
        time.Advance(TimeSpan.FromHours(24));
        Assert.Equal(ClaimKind.First, (await store.BeginAsync("a", "x")).Kind);
    }

    [Fact]
    public async Task A_restart_forgets_no_answer_and_knows_what_it_cut_off()
    {
        var before = Start();
        await before.BeginAsync("answered", "x");
        await before.CompleteAsync("answered", Done);
        await before.BeginAsync("cut off", "x");

        var after = Start();

        var again = await after.BeginAsync("answered", "x");
        Assert.Equal((ClaimKind.Answered, 200, "{}", "\"7\""), (again.Kind, again.Answer!.Status, again.Answer.Body, Assert.Single(again.Answer.Headers["ETag"])));
        Assert.Equal([ClaimKind.Unknown, ClaimKind.Unknown, ClaimKind.Different], [(await after.BeginAsync("cut off", "x")).Kind, (await after.BeginAsync("cut off", "x")).Kind, (await after.BeginAsync("cut off", "y")).Kind]);
    }

    [Fact]
    public async Task A_request_that_failed_may_be_tried_again()
    {
        var store = Start();
        await store.BeginAsync("a", "x");
        await store.GiveUpAsync("a");

        Assert.Equal(ClaimKind.First, (await store.BeginAsync("a", "x")).Kind);
    }

    [Fact]
    public async Task Beyond_the_limit_a_new_key_is_refused_until_an_old_one_expires()
    {
        var store = Start(new ApiOptions { MaxIdempotencyKeys = 2 });
        foreach (var name in new[] { "a", "b" })
        {
            await store.BeginAsync(name, "x");
            await store.CompleteAsync(name, Done);
            time.Advance(TimeSpan.FromHours(1));
        }

        var refused = await store.BeginAsync("c", "x");

        Assert.Equal(ClaimKind.Answered, (await store.BeginAsync("a", "x")).Kind);
        Assert.Equal((ClaimKind.Full, TimeSpan.FromHours(22)), (refused.Kind, refused.RetryAfter));
        time.Advance(TimeSpan.FromHours(24));
        await store.BeginAsync("d", "x");
        using var db = database.CreateDbContext();
        Assert.Equal(1, await db.IdempotencyKeys.CountAsync());
    }

    [Theory]
    [InlineData("exception", 1)]
    [InlineData("exception after an upload", 1)]
    [InlineData("500", 1)]
    [InlineData("503", 2)]
    public async Task A_failed_request_is_repeated_only_if_it_was_certainly_not_executed(string failure, int expectedRuns)
    {
        var (filter, runs) = (new IdempotencyFilter(Start(), new ApiOptions()), 0);
        await using var services = new ServiceCollection().AddLogging().BuildServiceProvider();
        static async Task<IResult> ReadAndFailAsync(FileBody file)
        {
            await file.Content.CopyToAsync(Stream.Null);
            throw new IOException("The disk is full.");
        }

        async Task<object?> SendAsync()
        {
            var http = new DefaultHttpContext { RequestServices = services };
            (http.Request.Method, http.Request.Headers["Idempotency-Key"]) = ("POST", "k1");
            return await filter.InvokeAsync(EndpointFilterInvocationContext.Create(http), async _ =>
            {
                runs++;
                return failure switch
                {
                    "500" => Results.StatusCode(500),
                    "503" => Results.StatusCode(503),
                    "exception" => throw new IOException("The disk is full."),
                    _ => await FileBody.ReadAsync(http, ReadAndFailAsync, default),
                };
            });
        }

        await Record.ExceptionAsync(SendAsync);
        var again = await SendAsync();

        Assert.Equal(expectedRuns, runs);
        Assert.Equal(expectedRuns == 1 ? "outcome-unknown" : null, (again as ProblemHttpResult)?.ProblemDetails.Extensions["code"]);
    }

    [Fact]
    public async Task With_other_keys_of_the_data_folder_nothing_is_done_twice()
    {
        await Start().BeginAsync("a", "x");
        using var other = new IdempotencyStore(database, new EphemeralDataProtectionProvider(), new ApiOptions(), time);

        Assert.Equal(ClaimKind.Different, (await other.BeginAsync("a", "x")).Kind);
    }

    [Fact]
    public async Task What_was_begun_for_a_caller_who_is_gone_is_done_and_its_answer_kept()
    {
        var http = new DefaultHttpContext { RequestServices = new ServiceCollection().AddLogging().BuildServiceProvider(), RequestAborted = new CancellationToken(canceled: true) };
        (http.Request.Method, http.Request.Headers["Idempotency-Key"]) = ("POST", "k1");
        var filter = new IdempotencyFilter(Start(), new ApiOptions { MaxKeptAnswerBytes = 12 });

        var answers = new List<KeptAnswer>();
        foreach (var text in new[] { "done", "done at length" })
        {
            http.Request.Path = "/" + text.Length;
            var request = EndpointFilterInvocationContext.Create(http, http.RequestAborted);
            await filter.InvokeAsync(request, seen =>
            {
                seen.GetArgument<CancellationToken>(0).ThrowIfCancellationRequested();
                return ValueTask.FromResult<object?>(Results.Json(text));
            });
            using var db = database.CreateDbContext();
            answers.Add(System.Text.Json.JsonSerializer.Deserialize<KeptAnswer>(db.IdempotencyKeys.OrderByDescending(k => k.Id).First().Answer!)!);
        }

        Assert.Equal([(200, "\"done\"", Withheld.Nothing), (200, "", Withheld.Size)], answers.Select(a => (a.Status, a.Body, a.Withheld)));
    }

    [Fact]
    public async Task An_upload_that_was_cut_off_is_taken_when_it_is_sent_again()
    {
        await using var server = new ApiServer();
        await server.InitializeAsync();
        const string Begin = "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.csv\"\r\n\r\n1,k,GET\n";
        Task<HttpContext> SendAsync(Stream body) => server.SendAsync(http =>
        {
            (http.Request.Method, http.Request.Path, http.Request.Body, http.Request.ContentType) = ("POST", "/api/v1/query-logs", body, "multipart/form-data; boundary=b");
            http.Request.Headers.Authorization = $"Bearer {server.KeyOf(Roles.Operator)}";
            http.Request.Headers["Idempotency-Key"] = "log";
        });

        await SendAsync(new CutStream(Encoding.UTF8.GetBytes(Begin)));
        var again = await SendAsync(new MemoryStream(Encoding.UTF8.GetBytes(Begin + "\r\n--b--\r\n")));

        Assert.Equal((202, "1,k,GET\n"), (again.Response.StatusCode, Assert.Single(server.Imports.Taken).Content));
    }

    [Fact]
    public async Task Another_file_under_the_key_of_a_first_one_is_refused_and_the_same_one_is_answered_again()
    {
        await using var server = new ApiServer();
        await server.InitializeAsync();
        async Task<Answer> SendAsync(string name, string text, string key)
        {
            using var file = new ByteArrayContent(Encoding.UTF8.GetBytes(text));
            using var form = new MultipartFormDataContent { { file, "file", name } }; // Its boundary is another one each time.
            using var request = new HttpRequestMessage(HttpMethod.Post, "/api/v1/query-logs") { Content = form };
            return await server.SendAsync(request, Roles.Operator, ("Idempotency-Key", key));
        }

        var first = await SendAsync("a.csv", "1,k,GET\n", "file");
        var again = await SendAsync("a.csv", "1,k,GET\n", "file");
        var otherContent = await SendAsync("a.csv", "2,k,GET\n", "file");
        var otherName = await SendAsync("b.csv", "1,k,GET\n", "file");
        var empty = await SendAsync("a.csv", "", "empty");
        var mended = await SendAsync("a.csv", "1,k,GET\n", "empty");

        Assert.Equal((202, 202, "true"), (first.Status, again.Status, again.Header("Idempotent-Replayed")));
        Assert.Equal([(422, "key-reused"), (422, "key-reused"), (400, "invalid"), (422, "key-reused")], new[] { otherContent, otherName, empty, mended }.Select(a => (a.Status, a.Code)));
        Assert.Equal("a.csv", Assert.Single(server.Imports.Taken).FileName);
    }

    [Fact]
    public async Task A_file_that_was_refused_before_its_end_leaves_the_key_to_the_next_one()
    {
        await using var server = new ApiServer();
        await server.InitializeAsync();
        Task<Answer> SendAsync(HttpContent body) => server.SendAsync(new HttpRequestMessage(HttpMethod.Post, "/api/v1/query-logs") { Content = body }, Roles.Operator, ("Idempotency-Key", "log"));

        using var note = new MultipartFormDataContent { { new StringContent("x"), "note" } };
        using var file = new MultipartFormDataContent { { new StringContent("1,k,GET\n"), "file", "a.csv" } };

        Assert.Equal((400, 202), ((await SendAsync(note)).Status, (await SendAsync(file)).Status));
    }

    // As after a start of the program.
    private IdempotencyStore Start(ApiOptions? options = null)
    {
        stores.Add(new IdempotencyStore(database, protection, options ?? new ApiOptions(), time));
        return stores[^1];
    }

    /// <summary>A body as Kestrel gives it where the connection ends too early.</summary>
    private sealed class CutStream(byte[] bytes) : MemoryStream(bytes)
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            await base.ReadAsync(buffer, cancellationToken) is > 0 and var read ? read : throw new BadHttpRequestException("Unexpected end of request content.");
    }
}
