using System.Net.Http.Headers;
using System.Text.Json;
using ShardConsole.ControlPlane.Administration.Identity;

namespace ShardConsole.ControlPlane.Cli.Remote;

/// <summary>
/// Calls a control plane's REST API. Paths are relative to /api/v1/ and have no leading slash. Every failure is a
/// <see cref="RemoteException"/>, whose exit code tells a change that was certainly not made from one whose outcome is unknown.
/// </summary>
internal sealed class ApiClient(Uri address, string key, HttpMessageHandler handler) : IDisposable
{
    private const int MaxBodyBytes = 64 << 20;
    private const int MaxPages = 10_000;
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan UploadIdleTimeout = TimeSpan.FromMinutes(5);

    private readonly HttpClient http = new(handler)
    {
        BaseAddress = new Uri(address, "api/v1/"),
        Timeout = Timeout.InfiniteTimeSpan,
        MaxResponseContentBufferSize = MaxBodyBytes,
        DefaultRequestHeaders = { Authorization = new AuthenticationHeaderValue("Bearer", key) },
    };

    /// <summary>The console's address, with a trailing slash.</summary>
    public Uri Address => address;

    public Task<JsonElement> GetAsync(string path, CancellationToken cancellation) => SendAsync(HttpMethod.Get, path, null, cancellation);

    /// <summary>Reads the pages of a list into one array, until it has all rows or at least <paramref name="enough"/>.</summary>
    public async Task<JsonElement> ListAsync(string path, CancellationToken cancellation, int enough = int.MaxValue)
    {
        var (rows, query) = (new List<JsonElement>(), "");
        for (var pages = 0; pages < MaxPages; pages++)
        {
            var page = ResponseJson.Read<ListPage>(await GetAsync(path + query, cancellation));
            rows.AddRange(page.Items ?? throw ResponseJson.Unexpected("a list has no items"));
            if (page.Cursor is null || rows.Count >= enough)
            {
                return JsonSerializer.SerializeToElement(rows);
            }

            query = $"{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}cursor={Uri.EscapeDataString(page.Cursor)}";
        }

        throw ResponseJson.Unexpected($"a list has more than {MaxPages} pages");
    }

    /// <summary>Reads a list as CSV.</summary>
    public async Task<string> GetCsvAsync(string path, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{path}?format=csv");
        using var response = await SendAsync(request, HttpCompletionOption.ResponseContentRead, RequestTimeout, cancellation);
        return response.Content.Headers.ContentType?.MediaType == "text/csv"
            ? await response.Content.ReadAsStringAsync(cancellation)
            : throw NotTheApi(response);
    }

    /// <summary>Sends an optional JSON body and returns the JSON response.</summary>
    /// <param name="timeout">Replaces the usual limit, for a request that does its work before it responds.</param>
    public async Task<JsonElement> SendAsync(
        HttpMethod method, string path, object? body, CancellationToken cancellation, TimeSpan? timeout = null)
    {
        using var request = new HttpRequestMessage(method, path);
        request.Content = body is null ? null : new StringContent(ResponseJson.Write(body), new MediaTypeHeaderValue("application/json"));
        return await ExchangeAsync(request, timeout ?? RequestTimeout, cancellation);
    }

    /// <summary>Posts a file and returns the JSON response. It times out only while no data moves.</summary>
    public async Task<JsonElement> UploadAsync(string path, UploadContent content, CancellationToken cancellation)
    {
        // With "Expect: 100-continue", a refusal arrives before the file is sent.
        using var request = new HttpRequestMessage(HttpMethod.Post, path) { Content = content, Headers = { ExpectContinue = true } };
        return await ExchangeAsync(request, UploadIdleTimeout, cancellation);
    }

    /// <summary>Returns a successful response once its headers arrive. The caller disposes of it and limits its reads.</summary>
    public Task<HttpResponseMessage> OpenAsync(HttpRequestMessage request, CancellationToken cancellation) =>
        SendAsync(request, HttpCompletionOption.ResponseHeadersRead, RequestTimeout, cancellation);

    public void Dispose() => http.Dispose();

    private async Task<JsonElement> ExchangeAsync(HttpRequestMessage request, TimeSpan timeout, CancellationToken cancellation)
    {
        using var response = await SendAsync(request, HttpCompletionOption.ResponseContentRead, timeout, cancellation);
        return await ParseAsync(response, cancellation) ?? throw NotTheApi(response);
    }

    private async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, HttpCompletionOption until, TimeSpan timeout, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout);
        if (request.Content is UploadContent upload)
        {
            upload.Sent += _ => limit.CancelAfter(timeout);
        }

        var isChange = request.Method != HttpMethod.Get;
        try
        {
            var response = await http.SendAsync(request, until, limit.Token);
            if (response.IsSuccessStatusCode)
            {
                return response;
            }

            using (response)
            {
                await response.Content.LoadIntoBufferAsync(MaxBodyBytes, limit.Token);
                throw Refusal(response, await ParseAsync(response, cancellation), isChange);
            }
        }
        catch (HttpRequestException e) when (e.HttpRequestError
            is HttpRequestError.NameResolutionError or HttpRequestError.ConnectionError or HttpRequestError.ProxyTunnelError)
        {
            throw new RemoteException(
                ExitCodes.Unreachable, $"Cannot reach {address}: {e.Message}. Start the control plane, or correct SHARDCONSOLE_URL.");
        }
        catch (HttpRequestException e) when (e.HttpRequestError is HttpRequestError.SecureConnectionError)
        {
            throw new RemoteException(
                ExitCodes.Unreachable, $"TLS with {address} failed: {e.GetBaseException().Message} For a private CA, use --ca.");
        }
        catch (Exception e) when (e is HttpRequestException || (e is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            var cause = e is OperationCanceledException ? $"timed out after {timeout.TotalSeconds} s" : e.GetBaseException().Message;
            throw NoResult($"No response from {address}: {cause.TrimEnd('.')}.", isChange);
        }
    }

    private RemoteException Refusal(HttpResponseMessage response, JsonElement? body, bool isChange)
    {
        var status = (int)response.StatusCode;
        if (Text(body, "code") is not { } code || Text(body, "detail") is not { } detail)
        {
            if (status == 413)
            {
                return new RemoteException(
                    ExitCodes.Failed, $"A proxy at {address} refused the request's size. Raise its limit (nginx: client_max_body_size).");
            }

            return status >= 500 ? NoResult($"{address} responded with HTTP {status}.", isChange) : NotTheApi(response);
        }

        var (exitCode, message) = (status, code) switch
        {
            (401, _) => (ExitCodes.Denied, $"{ApiKeyStore.Refused} Check SHARDCONSOLE_KEY."),
            (403, _) => (ExitCodes.Denied, detail),
            (400, _) => (ExitCodes.Usage, detail),
            (_, Contracts.Unsupported.Code) => (ExitCodes.Unsupported, detail),
            (_, "unknown" or "internal") when isChange => (ExitCodes.Unknown, detail),
            _ => (ExitCodes.Failed, detail),
        };
        return new RemoteException(exitCode, message) { Status = status, Code = code };
    }

    private RemoteException NotTheApi(HttpResponseMessage response) => new(
        ExitCodes.Unreachable,
        response.Headers.Location is { } target && (int)response.StatusCode is >= 300 and < 400
            ? $"{address} redirects to {target}. Set SHARDCONSOLE_URL to the console's final address."
            : $"{address} is not ShardConsole's API (HTTP {(int)response.StatusCode}). Correct SHARDCONSOLE_URL, including any path base.");

    private static RemoteException NoResult(string message, bool isChange) => isChange
        ? new(ExitCodes.Unknown, $"{message} The change may or may not have been made: check before you repeat it.")
        : new(ExitCodes.Unreachable, message);

    private static string? Text(JsonElement? body, string name) =>
        body is { ValueKind: JsonValueKind.Object } json && json.TryGetProperty(name, out var value)
            && value.ValueKind == JsonValueKind.String ? value.GetString() : null;

    private static async Task<JsonElement?> ParseAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        try
        {
            return JsonSerializer.Deserialize<JsonElement>(await response.Content.ReadAsByteArrayAsync(cancellation));
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private sealed record ListPage(IReadOnlyList<JsonElement>? Items, string? Cursor);
}
