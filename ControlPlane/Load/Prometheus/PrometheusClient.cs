using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.Prometheus.Core;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Load.Prometheus;

/// <summary>Queries the HTTP API of Prometheus. Every failure is a <see cref="PrometheusException"/> without a secret.</summary>
internal sealed class PrometheusClient : IDisposable
{
    private const int MaxResponseBytes = 256 << 20, MaxSeries = 5000, MaxText = 200;

    // A week keeps each query far below the limits of 11,000 points and 50 million samples.
    private const int StepsPerQuery = 2016;

    private readonly HttpClient http;
    private readonly string name;

    public PrometheusClient(PrometheusSource source, TimeSpan timeout)
    {
        if (!Uri.TryCreate(source.Url?.Trim().TrimEnd('/') + "/", UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https")
            || url.Query + url.Fragment + url.UserInfo != "")
        {
            throw new PrometheusException(
                "The URL of Prometheus is invalid. Use a base URL such as http://prometheus:9090, without a query or credentials.");
        }

        var handler = OutboundHttp.NewHandler();
        handler.AutomaticDecompression = DecompressionMethods.GZip;
        handler.SslOptions.CertificateChainPolicy = string.IsNullOrWhiteSpace(source.Ca) ? null : Trusting(source.Ca);
        name = $"Prometheus at {url.Authority}";
        http = new HttpClient(handler) { BaseAddress = url, Timeout = timeout, MaxResponseContentBufferSize = MaxResponseBytes };
        AddHeaders(http.DefaultRequestHeaders, source);
    }

    public async Task<IReadOnlyList<ExporterSeries>> InstantAsync(string query, CancellationToken cancellation)
    {
        var found = new List<ExporterSeries>();
        await QueryAsync("query", new() { ["query"] = query }, series => found.Add(new(LabelsOf(series), [])), cancellation);
        return found;
    }

    /// <summary>Each step gets the value at its end.</summary>
    public async Task<IReadOnlyList<ExporterSeries>> RangeAsync(string query, long from, int steps, CancellationToken cancellation)
    {
        const int Step = ExporterHistory.StepSeconds;
        var found = new Dictionary<string, ExporterSeries>();
        void Take(JsonElement series)
        {
            var key = series.GetProperty("metric").GetRawText();
            if (!found.TryGetValue(key, out var known))
            {
                known = found[key] = found.Count < MaxSeries ? new(LabelsOf(series), [.. Enumerable.Repeat(float.NaN, steps)])
                    : throw new PrometheusException($"The selector matches more than {MaxSeries} series. Narrow it to this cluster.");
            }

            foreach (var point in series.GetProperty("values").EnumerateArray())
            {
                if (Math.Round((point[0].GetDouble() - from) / Step) - 1 is >= 0 and var step && step < steps
                    && float.TryParse(
                        point[1].GetString(), CultureInfo.InvariantCulture, out var value) && value is >= 0 and < float.MaxValue)
                {
                    known.Values[(int)step] = value;
                }
            }
        }

        for (var first = 0L; first < steps; first += StepsPerQuery)
        {
            var (start, end) = (from + ((first + 1) * Step), from + (Math.Min(steps, first + StepsPerQuery) * Step));
            await QueryAsync(
                "query_range", new() { ["query"] = query, ["start"] = $"{start}", ["end"] = $"{end}", ["step"] = $"{Step}" }, Take,
                cancellation);
        }

        return [.. found.Values];
    }

    public void Dispose() => http.Dispose();

    private async Task QueryAsync(string path, Dictionary<string, string> fields, Action<JsonElement> take, CancellationToken cancellation)
    {
        try
        {
            // By default, Thanos and VictoriaMetrics leave out what a failed store holds, and report success.
            (fields["partial_response"], fields["deny_partial_response"]) = ("false", "1");
            using var form = new FormUrlEncodedContent(fields);
            using var response = await http.PostAsync(new Uri($"api/v1/{path}", UriKind.Relative), form, cancellation);
            if (Refusal((int)response.StatusCode) is { } refusal)
            {
                throw new PrometheusException($"{name} answered {(int)response.StatusCode}. {refusal}");
            }

            using var json = await JsonDocument.ParseAsync(await response.Content.ReadAsStreamAsync(cancellation), default, cancellation);
            if (json.RootElement.TryGetProperty("error", out var error))
            {
                var remedy = (int)response.StatusCode >= 500 ? "Retry later" : "Check the selector";
                throw new PrometheusException($"{name} rejected a query: {Line(error.ToString())}. {remedy}, or read fewer days.");
            }

            if (WhyPartial(json.RootElement) is { } partial)
            {
                throw new PrometheusException($"{name} sent a partial response ({partial}). Retry when all of its stores are up.");
            }

            foreach (var series in json.RootElement.GetProperty("data").GetProperty("result").EnumerateArray())
            {
                take(series);
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new PrometheusException($"{name} did not answer within {http.Timeout.TotalSeconds:0.#} s. Retry, or read fewer days.");
        }
        catch (HttpRequestException e)
        {
            throw new PrometheusException(e.HttpRequestError switch
            {
                HttpRequestError.SecureConnectionError =>
                    $"TLS to {name} failed: {Line(e.GetBaseException().Message)}. Check the scheme and the CA.",
                HttpRequestError.ConfigurationLimitExceeded => $"{name} sent more than {MaxResponseBytes >> 20} MiB. Narrow the selector.",
                _ => $"{name} is unreachable: {Line(e.GetBaseException().Message)}. Check the URL.",
            });
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException or IndexOutOfRangeException
            or FormatException or InvalidDataException)
        {
            throw new PrometheusException(
                $"{name} did not answer as the Prometheus API does. Give its base URL, without /api/v1 or /graph.");
        }
    }

    // The query engine's remarks, such as that on a counter's name, share "warnings" with the stores' errors, and lose no data.
    private static string? WhyPartial(JsonElement response) =>
        response.TryGetProperty("isPartial", out var partial) && partial.ValueKind == JsonValueKind.True ? "isPartial is true"
        : response.TryGetProperty("warnings", out var warnings) && warnings.ValueKind == JsonValueKind.Array
            ? warnings.EnumerateArray().Select(warning => Line(warning.ToString()))
                .FirstOrDefault(warning => !warning.StartsWith("PromQL ", StringComparison.Ordinal))
            : null;

    private static string? Refusal(int status) => status switch
    {
        401 or 403 => "Give a user and password, a bearer token, or the tenant's header. Amazon Managed Prometheus accepts only SigV4: "
            + "for that, give the URL of a signing proxy such as aws-sigv4-proxy.",
        404 or 405 => "Give its base URL, without /api/v1 or /graph.",
        >= 300 and < 400 => "Redirects are not followed; give the final URL.",
        429 or 500 or 502 or 504 => "Retry later, or read fewer days.",
        _ => null,
    };

    private static Dictionary<string, string> LabelsOf(JsonElement series) =>
        series.GetProperty("metric").EnumerateObject().DistinctBy(label => label.Name)
            .ToDictionary(label => label.Name, label => Line(label.Value.ToString()));

    private static string Line(string text) => string.Concat(text.Take(MaxText).Select(c => char.IsControl(c) ? ' ' : c)).TrimEnd('.');

    private static X509ChainPolicy Trusting(string pem)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        try
        {
            policy.CustomTrustStore.ImportFromPem(pem);
        }
        catch (CryptographicException)
        {
            policy.CustomTrustStore.Clear();
        }

        return policy.CustomTrustStore.Count > 0 ? policy
            : throw new PrometheusException("The CA holds no valid certificate. Give it in PEM form, with its BEGIN CERTIFICATE line.");
    }

    private static void AddHeaders(HttpRequestHeaders headers, PrometheusSource source)
    {
        var (hasUser, hasToken) = (!string.IsNullOrEmpty(source.User), !string.IsNullOrEmpty(source.Token));
        if (hasUser ? hasToken : !string.IsNullOrEmpty(source.Password))
        {
            throw new PrometheusException("Give either a user with a password, or a bearer token.");
        }

        string[] own = hasToken ? [$"Authorization: Bearer {source.Token!.Trim()}"]
            : hasUser ? [$"Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{source.User}:{source.Password}"))}"] : [];
        foreach (var (index, line) in (source.Headers ?? []).Concat(own).Index())
        {
            if (line?.Split(':', 2) is not [var header, var value] || line.Any(c => c is < ' ' or > '~')
                || !headers.TryAddWithoutValidation(header.Trim(), value.Trim()))
            {
                throw new PrometheusException(index < source.Headers?.Count
                    ? $"Header {index + 1} is invalid. Write it as \"Name: value\", in ASCII."
                    : "The bearer token is invalid. It must be one line of ASCII.");
            }
        }
    }
}
