using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Web;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>The control plane's REST API, with an administrator's key.</summary>
internal sealed class RestClient : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly HttpClient http;

    private RestClient(Uri address)
    {
        var handler = new SocketsHttpHandler { UseProxy = false, CookieContainer = new CookieContainer() };

        // The certificates of these tests are made by themselves, for nobody.
        handler.SslOptions.RemoteCertificateValidationCallback = (_, _, _, _) => true;
        http = new HttpClient(handler) { BaseAddress = address, Timeout = Eventually.Guard };
    }

    public static RestClient WithKey(Uri address, string key)
    {
        var client = new RestClient(address);
        client.http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", key);
        return client;
    }

    /// <summary>Creates the administrator by the one-time link, and a key.</summary>
    public static async Task<RestClient> SignInAsync(ConsoleProcess console)
    {
        var link = new Uri(console.SetupLink);
        var client = new RestClient(new Uri(link.GetLeftPart(UriPartial.Authority)));
        try
        {
            await client.PostAsync("/api/v1/setup", new { code = HttpUtility.ParseQueryString(link.Fragment.TrimStart('#'))["code"], name = "ops-1", password = "a long password 1" });
        }
        catch (HttpRequestException e)
        {
            throw new InvalidOperationException($"The control plane does not answer:\n{console.Output}", e);
        }

        var key = await client.PostAsync("/api/v1/tokens", new { name = "test", role = "administrator", days = 1 });
        client.http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", key.GetProperty("secret").GetString());
        return client;
    }

    public Task<JsonElement> GetAsync(string path) => AskAsync(HttpMethod.Get, path);

    public Task<JsonElement> PostAsync(string path, object body) => AskAsync(HttpMethod.Post, path, body);

    /// <summary>Returns the body of a refusal too.</summary>
    public async Task<JsonElement> TryPostAsync(string path, object body)
    {
        using var answer = await SendAsync(HttpMethod.Post, path, body);
        return await answer.Content.ReadFromJsonAsync<JsonElement>();
    }

    /// <summary>Approves a plan. False where newer load has overtaken it since it was looked at: the next plan is another try.</summary>
    public async Task<bool> ApproveAsync(string plan)
    {
        var path = $"/api/v1/plans/{plan}/approve";
        using var answer = await SendAsync(HttpMethod.Post, path, new { reason = "test" });
        return answer.StatusCode is not (HttpStatusCode.Conflict or HttpStatusCode.PreconditionFailed) && await ReadAsync(answer, path) is { ValueKind: JsonValueKind.Object };
    }

    public Task<JsonElement> PutAsync(string path, object body) => AskAsync(HttpMethod.Put, path, body);

    public Task<JsonElement> PatchAsync(string path, object body) => AskAsync(HttpMethod.Patch, path, body);

    public void Dispose() => http.Dispose();

    private async Task<JsonElement> AskAsync(HttpMethod method, string path, object? body = null)
    {
        using var answer = await SendAsync(method, path, body);
        return await ReadAsync(answer, path);
    }

    /// <summary>Sends it, and again where the answer is 503. That says "not now, try again", as while a busy cluster chooses a leader, and whoever calls does so.</summary>
    private async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, object? body)
    {
        var begin = TimeProvider.System.GetTimestamp();
        while (true)
        {
            using var request = new HttpRequestMessage(method, path) { Content = body is null ? null : JsonContent.Create(body) };
            var answer = await http.SendAsync(request);
            if (answer.StatusCode != HttpStatusCode.ServiceUnavailable || TimeProvider.System.GetElapsedTime(begin) > Eventually.Guard)
            {
                return answer;
            }

            answer.Dispose();
            await Task.Delay(Pause);
        }
    }

    private static async Task<JsonElement> ReadAsync(HttpResponseMessage answer, string path)
    {
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, $"{path} answered {(int)answer.StatusCode}: {text}");
        return JsonSerializer.Deserialize<JsonElement>(text.Length == 0 ? "null" : text);
    }
}
