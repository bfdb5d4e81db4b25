using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text.Json;

namespace ShardConsole.Bench.Scale;

/// <summary>A control plane's process, and a client that asks as the console's pages do.</summary>
internal sealed class MeasuredPlane : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(30);
    private static readonly string Key = $"sck_{RandomNumberGenerator.GetHexString(64, lowercase: true)}";

    private readonly long started = TimeProvider.System.GetTimestamp();
    private readonly HttpClient http;

    /// <param name="program">The control plane's assembly.</param>
    /// <param name="settings">Environment variables, as NAME=VALUE.</param>
    public MeasuredPlane(string program, string folder, string[] arguments, params string[] settings)
    {
        var (port, keyFile) = (Peer.FreePorts(1)[0], $"{folder}.key");
        File.WriteAllText(keyFile, Key);
        State = new FileInfo(Path.Combine(folder, "forecast-state.bin"));
        Process = Peer.Start(
            "env", [.. settings, "dotnet", program, "--data", folder, "--port", $"{port}", "--admin-key-file", keyFile, .. arguments]);
        http = new HttpClient(new SocketsHttpHandler { UseProxy = false, AutomaticDecompression = DecompressionMethods.Brotli })
        {
            BaseAddress = new Uri($"http://127.0.0.1:{port}/api/v1/"),
            DefaultRequestHeaders = { Authorization = new AuthenticationHeaderValue("Bearer", Key) },
        };
    }

    public Peer Process { get; }

    /// <summary>Seconds since the process was started.</summary>
    public double Age => TimeProvider.System.GetElapsedTime(started).TotalSeconds;

    /// <summary>The file of the models, which is first written when all of them are trained.</summary>
    public FileInfo State { get; }

    /// <summary>Waits until the console serves a page.</summary>
    public Task ServingAsync() => WaitAsync("served no page", IsServingAsync, pollMs: 100);

    /// <summary>Waits for the first forecast.</summary>
    public Task ForecastAsync() => WaitAsync("made no forecast", HasForecastAsync);

    /// <summary>Waits until all segments are trained.</summary>
    public Task TrainedAsync() => WaitAsync("not finished training", () => Task.FromResult(File.Exists(State.FullName)));

    /// <summary>Runs a forecast, and waits for it.</summary>
    public async Task RunForecastAsync()
    {
        using var answer = await http.PostAsync("forecasts", null);
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Seconds until the last byte of a whole heatmap, in the binary form.</summary>
    public async Task<double> HeatmapAsync(string query)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"heatmap?{query}");
        request.Headers.Accept.ParseAdd("application/vnd.shardconsole.heatmap");
        var before = Age;
        using var answer = await http.SendAsync(request);
        answer.EnsureSuccessStatusCode();
        return Age - before;
    }

    public void Dispose()
    {
        Process.Dispose();
        http.Dispose();
    }

    private async Task WaitAsync(string failure, Func<Task<bool>> isDone, int pollMs = 500)
    {
        while (!await isDone())
        {
            if (!Process.IsRunning || Age > Patience.TotalSeconds)
            {
                throw new InvalidOperationException($"The control plane has {failure} after {Age:0} s.");
            }

            await Task.Delay(pollMs);
        }
    }

    private async Task<bool> IsServingAsync()
    {
        try
        {
            using var page = await http.GetAsync("/");
            return page.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            // It is starting.
            return false;
        }
    }

    private async Task<bool> HasForecastAsync()
    {
        try
        {
            var cluster = await http.GetFromJsonAsync<JsonElement>("cluster");
            return cluster.TryGetProperty("forecastAt", out var at) && at.ValueKind == JsonValueKind.String;
        }
        catch (HttpRequestException)
        {
            // It is starting.
            return false;
        }
    }
}
