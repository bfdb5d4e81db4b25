using System.Globalization;
using System.Net;
using System.Text.Json;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;

namespace ShardConsole.EndToEnd.Standby;

/// <summary>One instance of the control plane on a port of its own, and its REST API with an administrator's key.</summary>
internal sealed class InstanceProcess : IDisposable
{
    public const string Password = "a long password 1";

    public static readonly string Key = "sck_" + new string('7', 64);

    private readonly int port = FreePorts.Take(1)[0];
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-instance-");
    private RunningProgram? program;

    public InstanceProcess() => Http = new HttpClient(new SocketsHttpHandler { UseProxy = false, UseCookies = false })
    {
        BaseAddress = new Uri($"{Address}/api/v1/"),
        DefaultRequestHeaders = { Authorization = new("Bearer", Key) },
    };

    public string Address => $"http://127.0.0.1:{port}";

    public HttpClient Http { get; }

    public RunningProgram Program => program!;

    /// <summary>Its working directory.</summary>
    public string Folder => folder.FullName;

    public void Start(IEnumerable<string> flags)
    {
        program?.Dispose();
        program = new RunningProgram(
            Folder, ["dotnet", ConsoleProcess.Program, "--port", $"{port}", .. flags],
            new Dictionary<string, string>
            {
                ["SHARDCONSOLE_Security__AdminKey"] = Key,
                ["SHARDCONSOLE_Security__AdminPassword"] = Password,
                ["SHARDCONSOLE_Redis__PollMs"] = "1000",
            });
    }

    /// <param name="name">KILL, STOP or CONT.</param>
    public Task SignalAsync(string name) =>
        RunningProgram.RunAsync(Folder, "sh", "-c", $"kill -{name} {Program.Id.ToString(CultureInfo.InvariantCulture)}");

    public Task<JsonElement> GetAsync(string path) => SendAsync(HttpMethod.Get, path, null);

    /// <summary>Repeats the request while no instance is active.</summary>
    public async Task<JsonElement> SendAsync(HttpMethod method, string path, object? body, string? idempotencyKey = null)
    {
        var text = "";
        await Program.UntilAsync($"{method} {path}", async () =>
        {
            using var request = new HttpRequestMessage(method, path) { Content = body is null ? null : JsonContent.Create(body) };
            if (idempotencyKey is not null)
            {
                request.Headers.Add("Idempotency-Key", idempotencyKey);
            }

            using var response = await Http.SendAsync(request);
            text = await response.Content.ReadAsStringAsync();
            Assert.True(
                response.IsSuccessStatusCode || response.StatusCode == HttpStatusCode.ServiceUnavailable,
                $"{method} {path}: {(int)response.StatusCode} {text}\n{Program.Output}");
            return response.IsSuccessStatusCode;
        });
        return JsonSerializer.Deserialize<JsonElement>(text.Length == 0 ? "null" : text);
    }

    public void Dispose()
    {
        program?.Dispose();
        Http.Dispose();
        folder.Delete(recursive: true);
    }
}
