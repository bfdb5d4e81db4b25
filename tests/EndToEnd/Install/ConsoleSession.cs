using System.Net;
using System.Text.Json;

namespace ShardConsole.EndToEnd.Install;

/// <summary>The first administrator's session with an installed control plane.</summary>
internal sealed class ConsoleSession(Uri address, HttpMessageHandler? handler = null) : IDisposable
{
    /// <summary>Sends the session's cookie.</summary>
    public HttpClient Http { get; } = new(handler ?? new SocketsHttpHandler { UseProxy = false }) { BaseAddress = address };

    /// <summary>Waits for the setup link in the program's output and uses it.</summary>
    public static async Task<ConsoleSession> OpenAsync(RunningProgram program, HttpMessageHandler? handler = null)
    {
        string? Line() => program.Lines.FirstOrDefault(line => line.Contains("/welcome#code=", StringComparison.Ordinal));
        await program.UntilAsync("the setup link", () => Task.FromResult(Line() is not null));
        return await OpenAsync(new Uri(Line()!.Split(' ')[^1]), handler);
    }

    public static async Task<ConsoleSession> OpenAsync(Uri link, HttpMessageHandler? handler = null)
    {
        var session = new ConsoleSession(new Uri(link, "/"), handler);
        var administrator = new { code = link.Fragment["#code=".Length..], name = "ops-1", password = "a long password 1" };
        await session.SendAsync(HttpMethod.Post, "setup", administrator);
        return session;
    }

    /// <summary>The items of a list, paged or not.</summary>
    public async Task<List<JsonElement>> ListAsync(string path)
    {
        var list = await SendAsync(HttpMethod.Get, path);
        return [.. (list.ValueKind == JsonValueKind.Array ? list : list.GetProperty("items")).EnumerateArray()];
    }

    /// <summary>One number of every shard; empty until all shards have it.</summary>
    public async Task<List<double>> OfAllShardsAsync(string field)
    {
        var values = (await ListAsync("shards")).ConvertAll(shard => shard.GetProperty(field));
        return values.TrueForAll(value => value.ValueKind == JsonValueKind.Number) ? values.ConvertAll(value => value.GetDouble()) : [];
    }

    /// <summary>Calls a route below /api/v1.</summary>
    /// <exception cref="HttpRequestException">The refusal is temporary, so a wait may retry.</exception>
    public async Task<JsonElement> SendAsync(HttpMethod method, string path, object? body = null)
    {
        using var request = new HttpRequestMessage(method, $"api/v1/{path}") { Content = body is null ? null : JsonContent.Create(body) };
        using var response = await Http.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        var message = $"{method} {path} returned {(int)response.StatusCode}: {text}";
        if (response.StatusCode is HttpStatusCode.ServiceUnavailable or HttpStatusCode.TooManyRequests
            or HttpStatusCode.Conflict or HttpStatusCode.PreconditionFailed)
        {
            throw new HttpRequestException(message);
        }

        Assert.True(response.IsSuccessStatusCode, message);
        return JsonSerializer.Deserialize<JsonElement>(text.Length == 0 ? "null" : text);
    }

    public void Dispose() => Http.Dispose();
}
