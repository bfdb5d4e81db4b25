using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.Prometheus;
using ShardConsole.ControlPlane.Load.Prometheus.Core;

namespace ShardConsole.Unit.ControlPlane.Load.Prometheus;

public sealed class PrometheusClientTests
{
    private const string Secret = "s3cret-token";

    [Fact]
    public async Task A_token_and_headers_reach_the_api_below_the_base_path()
    {
        var seen = "";
        await using var server = await ServeAsync(http =>
        {
            seen = $"{http.Request.Path} {http.Request.Headers.Authorization} {http.Request.Headers["X-Scope-OrgID"]}";
            return http.Response.WriteAsync("""{"data":{"result":[{"metric":{"pod":"a"},"values":[[600,"7"],[900,"NaN"],[9000,"1"]]}]}}""");
        });
        var source = new PrometheusSource(
            $"{server.Urls.Single()}/select/0/prometheus/", "", Token: Secret, Headers: ["X-Scope-OrgID: team-a"]);
        using var client = new PrometheusClient(source, TimeSpan.FromMinutes(5));

        var series = await client.RangeAsync("up", 0, 3, default);

        Assert.Equal([float.NaN, 7, float.NaN], Assert.Single(series).Values);
        Assert.Equal($"/select/0/prometheus/api/v1/query_range Bearer {Secret} team-a", seen);
        Assert.DoesNotContain(Secret, source.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Partial_responses_are_turned_off_and_remarks_of_the_query_engine_are_ignored()
    {
        var seen = "";
        await using var server = await ServeAsync(async http =>
        {
            var form = await http.Request.ReadFormAsync();
            seen = $"{form["partial_response"]} {form["deny_partial_response"]}";
            await http.Response.WriteAsync(
                """{"isPartial":false,"warnings":["PromQL info: metric might not be a counter"],"data":{"result":[{"metric":{}}]}}""");
        });
        using var client = new PrometheusClient(new(server.Urls.Single(), ""), TimeSpan.FromMinutes(5));

        Assert.Single(await client.InstantAsync("up", default));
        Assert.Equal("false 1", seen);
    }

    [Theory]
    [InlineData(401, Secret, "answered 401. Give a user and password")]
    [InlineData(403, """{"message":"Missing Authentication Token"}""", "SigV4: for that, give the URL of a signing proxy")]
    [InlineData(200, """{"data":{"result":[]},"warnings":["PromQL info: x","store 3: EOF"]}""", "partial response (store 3: EOF)")]
    [InlineData(200, """{"status":"success","isPartial":true,"data":{"result":[]}}""", "sent a partial response")]
    [InlineData(302, "", "Redirects are not followed")]
    [InlineData(422, """{"error":"too many\nsamples"}""", "rejected a query: too many samples.")]
    [InlineData(200, "<html>", "did not answer as the Prometheus API does")]
    [InlineData(200, "[1]", "did not answer as the Prometheus API does")]
    [InlineData(0, "", "did not answer within")]
    public async Task A_failure_is_one_line_without_the_secret(int status, string body, string message)
    {
        await using var server = await ServeAsync(http =>
        {
            http.Response.StatusCode = status == 0 ? 200 : status;
            return status == 0 ? Task.Delay(Timeout.Infinite, http.RequestAborted) : http.Response.WriteAsync(body);
        });
        using var client = new PrometheusClient(
            new(server.Urls.Single(), "", Token: Secret), TimeSpan.FromSeconds(status == 0 ? 0.05 : 300));

        var failure = (await Assert.ThrowsAsync<PrometheusException>(() => client.InstantAsync("up", default))).Message;

        Assert.Contains(message, failure, StringComparison.Ordinal);
        Assert.DoesNotMatch($"\n|{Secret}", failure);
    }

    [Theory]
    [InlineData($"http://ann:{Secret}@localhost", null, null, "URL of Prometheus is invalid")]
    [InlineData("localhost:9090", null, null, "URL of Prometheus is invalid")]
    [InlineData("http://localhost", Secret, null, "Header 1 is invalid")]
    [InlineData("http://localhost", $"A: b\r\nB: {Secret}", null, "Header 1 is invalid")]
    [InlineData("https://localhost", null, Secret, "holds no valid certificate")]
    public void Bad_settings_are_refused_before_any_request(string url, string? header, string? ca, string message)
    {
        var source = new PrometheusSource(url, "", Ca: ca, Headers: header is null ? null : [header]);

        var failure = Assert.Throws<PrometheusException>(() => new PrometheusClient(source, TimeSpan.FromMinutes(1))).Message;

        Assert.Contains(message, failure, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, failure, StringComparison.Ordinal);
    }

    private static async Task<WebApplication> ServeAsync(RequestDelegate answer)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        app.Run(answer);
        await app.StartAsync();
        return app;
    }
}
