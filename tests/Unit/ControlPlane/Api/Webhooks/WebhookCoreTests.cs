using System.Text.Json;
using ShardConsole.ControlPlane.Api.Webhooks;
using ShardConsole.ControlPlane.Api.Webhooks.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Api.Webhooks;

/// <summary>What webhooks tell, how it is signed, and when it is tried again.</summary>
public sealed class WebhookCoreTests
{
    private static readonly DateTimeOffset Now = TestClock.Start;
    private static readonly WebhookOptions Options = new() { MaxAttempts = 4, FirstRetrySeconds = 5, MaxRetrySeconds = 15, NodeLostSeconds = 10 };
    [Fact]
    public void A_signature_is_the_one_that_any_hmac_library_makes() =>
        // printf '1772452800.{"a":1}' | openssl dgst -sha256 -hmac whs_test
        Assert.Equal(
            $"t=1772452800,v1={Convert.ToHexStringLower(System.Security.Cryptography.HMACSHA256.HashData("whs_test"u8, """1772452800.{"a":1}"""u8))}",
            WebhookSignature.Of("whs_test", Now, """{"a":1}"""));

    [Theory]
    [InlineData("whs_test", """{"a":1}""", 0, true)]
    [InlineData("whs_test", """{"a":1}""", 299, true)]
    [InlineData("whs_test", """{"a":1}""", 301, false)]
    [InlineData("whs_test", """{"a":1}""", -301, false)]
    [InlineData("whs_other", """{"a":1}""", 0, false)]
    [InlineData("whs_test", """{"a":2}""", 0, false)]
    public void A_receiver_takes_what_is_signed_and_fresh(string secret, string body, int secondsLater, bool taken) =>
        Assert.Equal(taken, WebhookSignature.IsValid(secret, WebhookSignature.Of("whs_test", Now, """{"a":1}"""), body, Now.AddSeconds(secondsLater), TimeSpan.FromMinutes(5)));

    [Theory]
    [InlineData("")]
    [InlineData("t=1772452800")]
    [InlineData("v1=00")]
    [InlineData("t=x,v1=00")]
    public void A_header_that_is_none_is_refused(string header) => Assert.False(WebhookSignature.IsValid("whs_test", header, "{}", Now, TimeSpan.FromMinutes(5)));

    [Theory]
    [InlineData(1, 500, null, 0.5, 5.0)]
    [InlineData(2, 500, null, 0.5, 10.0)]
    [InlineData(3, 0, null, 0.5, 15.0)]
    [InlineData(1, 500, null, 0.0, 4.0)]
    [InlineData(1, 500, null, 1.0, 6.0)]
    [InlineData(1, 429, 12, 0.5, 12.0)]
    [InlineData(1, 429, 1000, 0.5, 15.0)]
    [InlineData(4, 500, null, 0.5, null)]
    [InlineData(1, 410, null, 0.5, null)]
    public void It_is_tried_again_with_growing_waits_up_to_the_limits(int attempts, int status, int? retryAfter, double chance, double? seconds) => Assert.Equal(
        seconds, Backoff.Next(attempts, status, retryAfter is { } r ? TimeSpan.FromSeconds(r) : null, chance, Options)?.TotalSeconds);

    [Theory]
    [InlineData(0)]
    [InlineData(408)]
    [InlineData(429)]
    [InlineData(503)]
    public void By_default_a_transient_error_is_retried_for_at_least_eight_hours(int status) => Assert.InRange(
        Enumerable.Range(1, 100).Sum(attempts => Backoff.Next(attempts, status, null, 0, new WebhookOptions())?.TotalHours ?? 0), 8, 12);

    [Theory]
    [InlineData("plan-proposed", "why", WebhookKinds.PlanProposed)]
    [InlineData("plan-stale", "why", WebhookKinds.PlanStale)]
    [InlineData("plan-approved", "why", WebhookKinds.PlanApproved)]
    [InlineData("plan-scheduled", "why", WebhookKinds.PlanApproved)]
    [InlineData("move-failed", "migration 7: cancelled", WebhookKinds.MigrationFailed)]
    [InlineData("move-ended", "migration 7: cancelled", null)]
    [InlineData("move-started", "segment 3", null)]
    [InlineData("key-created", "operator", null)]
    public void Rows_of_the_audit_tell_of_plans_and_migrations(string action, string detail, string? kind) => Assert.Equal(
        kind, EventFinder.Of(new AuditRow { Id = 1, At = Now, By = "ann", Action = action, Subject = "move 1", Detail = detail, Plan = "7c1e94d05b2a" })?.Kind);

    [Fact]
    public void Slack_gets_a_key_with_colons_as_code()
    {
        var e = new WebhookEvent(WebhookKinds.Test, Now, "", "At 12:30:00 the key user:100:feed, or feed:*.", "", "", "", "/");

        Assert.Contains(
            "At 12:30:00 the key `user:100:feed`, or `feed:*`.", WebhookBody.Of("slack", e, 1, "shop", ""), StringComparison.Ordinal);
    }

    [Fact]
    public void A_notice_that_reaches_Alertmanager_late_has_not_ended()
    {
        var e = new WebhookEvent(WebhookKinds.PlanApproved, Now, "Plan 7c1e was approved", "", "ann", "7c1e94", "7c1e94", "/plans/7c1e94");

        var alert = JsonDocument.Parse(WebhookBody.Of("alertmanager", e, 12, "shop", "", sentAt: Now.AddHours(1))).RootElement[0];

        Assert.Equal(Now.AddMinutes(75), alert.GetProperty("endsAt").GetDateTimeOffset());
    }

    [Fact]
    public void The_forms_hold_the_same_and_a_reason_forges_no_link_in_slack()
    {
        var e = new WebhookEvent(WebhookKinds.PlanApproved, Now, "Plan 7c1e was approved", "see <https://evil|here> & <!channel>", "ann", "7c1e94", "7c1e94", "/plans/7c1e94");

        var json = JsonDocument.Parse(WebhookBody.Of(WebhookBody.JsonForm, e, 12, "orders-eu", "https://console.example/")).RootElement;
        Assert.Equal((12, "plan-approved", "orders-eu", "7c1e94", "https://console.example/plans/7c1e94"), (
            json.GetProperty("id").GetInt32(), json.GetProperty("event").GetString(), json.GetProperty("cluster").GetString(), json.GetProperty("plan").GetString(), json.GetProperty("link").GetString()));
        var slack = JsonDocument.Parse(WebhookBody.Of(WebhookBody.SlackForm, e, 12, "orders-eu", "https://console.example")).RootElement;
        Assert.Equal(
            "*Plan 7c1e was approved* · orders-eu · ann\nsee &lt;https://evil|here&gt; &amp; &lt;!channel&gt;\n<https://console.example/plans/7c1e94|Open in ShardConsole>", slack.GetProperty("text").GetString());
        Assert.Single(slack.EnumerateObject());
    }

    [Theory]
    [InlineData("ftp://host/x", "url")]
    [InlineData("host/x", "url")]
    [InlineData("https://user:word@host/x", "url")]
    [InlineData("https://host/x", "")]
    [InlineData("http://10.0.0.8/x", "")]
    [InlineData("http://169.254.169.254/latest", "url")]
    [InlineData("http://2852039166/latest", "url")]
    [InlineData("http://[::ffff:169.254.169.254]/latest", "url")]
    [InlineData("http://[fe80::1]/x", "url")]
    public void An_address_is_checked(string url, string field) =>
        Assert.Equal(field, string.Join(' ', WebhookCheck.Problems(new WebhookInput("hook", url, null, ["node-lost"]), isNew: true).Keys));

    [Fact]
    public void All_that_is_wrong_is_named_by_field_and_a_change_needs_none()
    {
        Assert.Equal(["events", "name", "url"], WebhookCheck.Problems(new WebhookInput(), isNew: true).Keys.Order(StringComparer.Ordinal));
        Assert.Equal(["events", "form"], WebhookCheck.Problems(new WebhookInput(Form: "xml", Events: ["rain"]), isNew: false).Keys.Order(StringComparer.Ordinal));
        Assert.Empty(WebhookCheck.Problems(new WebhookInput(), isNew: false));
    }

    [Fact]
    public void Of_an_address_only_scheme_and_host_are_shown() => Assert.Equal("https://hooks.slack.com/…", WebhookCheck.Shown("https://hooks.slack.com/services/T00/B00/secret"));
}
