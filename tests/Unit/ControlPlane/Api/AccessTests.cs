using Microsoft.AspNetCore.Routing;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Api;
using ShardConsole.ControlPlane.Api.Security;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>All endpoints × all roles, against the one table.</summary>
public sealed class AccessTests
{
    [Fact]
    public async Task Every_endpoint_is_open_to_exactly_the_roles_of_the_table()
    {
        await using var server = new ApiServer { Options = new ApiOptions { AnonymousBurst = 10_000, RequestBurst = 10_000 } };
        await server.InitializeAsync();
        var mapped = server.Endpoints.OfType<RouteEndpoint>().Where(e => e.RoutePattern.RawText!.StartsWith("/api/v1", StringComparison.Ordinal))
            .SelectMany(e => e.Metadata.GetMetadata<HttpMethodMetadata>()!.HttpMethods.Select(m => (Method: m, Pattern: e.RoutePattern.RawText!))).ToList();
        var wrong = mapped.Where(e => AccessTable.Find(e.Method, e.Pattern) is null).Select(e => $"{e.Method} {e.Pattern} is in no row of the table").ToList();

        foreach (var (method, pattern) in mapped)
        {
            var rule = AccessTable.Find(method, pattern);
            var path = pattern.Replace("{id:long}", "7", StringComparison.Ordinal).Replace("{version:long}", "7", StringComparison.Ordinal)
                .Replace("{id}", "abcd", StringComparison.Ordinal).Replace("{name}", "night", StringComparison.Ordinal);
            foreach (var role in Roles.All.Prepend<string?>(null))
            {
                var answer = await server.SendAsync(method, path, role, method is "GET" or "DELETE" ? null : "{}");
                var may = rule is not null && (rule.Role is null || (role is not null && Roles.AtLeast(rule.Role).Contains(role)));
                if (may != answer.Code is not ("no-key" or "forbidden" or "scope") || (!may && answer.Status != (role is null ? 401 : 403)))
                {
                    wrong.Add($"{method} {pattern} as {role ?? "nobody"}: {answer.Status} {answer.Code}, the table says {rule?.Role ?? "everybody"}");
                }
            }
        }

        Assert.True(mapped.Count > 40, "The endpoints are found by their path; it seems to have changed.");
        Assert.Equal([], wrong);
    }

    [Fact]
    public void No_row_of_the_table_is_there_twice() =>
        Assert.Equal([], AccessTable.Rules.GroupBy(r => (r.Method, r.Path)).Where(g => g.Count() > 1).Select(g => g.Key.Path));

    [Fact]
    public async Task A_page_of_another_port_of_this_host_can_neither_change_anything_nor_listen_with_a_person_s_cookie()
    {
        await using var server = new ApiServer();
        await server.InitializeAsync();
        await server.SendAsync("POST", "/api/v1/users", Roles.Administrator, """{"name":"ann","password":"a long password 1","role":"administrator"}""");
        var cookie = (await server.SendAsync("POST", "/api/v1/session", null, """{"name":"ann","password":"a long password 1"}""")).Header("Set-Cookie")!.Split(';')[0];

        foreach (var (method, path, body) in new[] { ("POST", "/api/v1/halt", """{"reason":"x"}"""), ("GET", "/hubs/cluster?id=1", null), ("POST", "/hubs/cluster/negotiate?negotiateVersion=1", (string?)"{}") })
        {
            var other = await server.SendAsync(method, path, null, body, ("Cookie", cookie), ("Origin", "http://localhost:3000"));
            Assert.Equal((path, 403, "cross-site"), (path, other.Status, other.Code));
            Assert.NotEqual(403, (await server.SendAsync(method, path, null, body, ("Cookie", cookie), ("Origin", "http://localhost"))).Status);
        }
    }

    [Fact]
    public async Task A_key_with_scopes_makes_nobody_who_may_more_than_itself()
    {
        await using var server = new ApiServer();
        await server.InitializeAsync();
        await server.SendAsync("POST", "/api/v1/users", Roles.Administrator, """{"name":"root","password":"a long password 1","role":"administrator"}""");
        var bound = await server.NewKeyAsync(Roles.Administrator, "root", "tokens", "users");
        Task<Answer> Ask(string method, string path, string json) => server.SendAsync(method, path, bound, json);

        Assert.Equal(["scopes"], (await Ask("POST", "/api/v1/tokens", """{"name":"free","role":"viewer"}""")).Fields);
        Assert.Equal(["scopes"], (await Ask("POST", "/api/v1/tokens", """{"name":"more","role":"viewer","scopes":["tokens","plans"]}""")).Fields);
        Assert.Equal(201, (await Ask("POST", "/api/v1/tokens", """{"name":"less","role":"viewer","scopes":["users"]}""")).Status);
        Assert.Equal("scope", (await Ask("POST", "/api/v1/users", """{"name":"eve","password":"a long password 2","role":"administrator"}""")).Code);
        Assert.Equal("scope", (await Ask("PATCH", "/api/v1/users/1", """{"password":"a long password 2"}""")).Code);
        Assert.Equal("scope", (await Ask("POST", "/api/v1/users/1/password-reset", "{}")).Code);
    }

    [Fact]
    public async Task A_key_that_a_key_makes_ends_no_later_and_each_is_written_down_with_its_person()
    {
        await using var server = new ApiServer();
        await server.InitializeAsync();
        var maker = await server.NewKeyAsync(Roles.Administrator, "ann");
        var end = Assert.Single(await server.Of<ApiKeyStore>().ListAsync(default), k => k.Person == "ann").ExpiresAt!.Value;

        var made = await server.SendAsync("POST", "/api/v1/tokens", maker, """{"name":"heir","role":"administrator","days":365}""");
        Assert.Equal((201, end), (made.Status, made.Body.GetProperty("expiresAt").GetDateTimeOffset()));
        Assert.Equal("conflict", (await server.SendAsync("POST", "/api/v1/tokens", maker, """{"name":"Heir ","role":"viewer"}""")).Code);
        var other = await server.SendAsync("POST", "/api/v1/tokens", await server.NewKeyAsync(Roles.Administrator, "bob"), """{"name":"heir","role":"administrator"}""");
        foreach (var key in new[] { made, other })
        {
            await server.SendAsync("POST", "/api/v1/halt", key.Body.GetProperty("secret").GetString(), """{"reason":"x"}""");
        }

        Assert.Equal(["bob (key heir)", "ann (key heir)"], (await server.World.Audit.ListAsync(new AuditFilter(What: "halted"), 0, 9, default)).Select(r => r.By));
    }

    [Fact]
    public async Task A_key_with_scopes_may_use_their_areas_and_nothing_else()
    {
        await using var server = new ApiServer();
        await server.InitializeAsync();
        var key = await server.NewKeyAsync(Roles.Operator, "ann", "plans", "audit");

        Assert.Equal(200, (await server.SendAsync("GET", "/api/v1/plans", key)).Status);
        Assert.Equal(200, (await server.SendAsync("GET", "/api/v1/audit", key)).Status);
        var refused = await server.SendAsync("POST", "/api/v1/halt", key, """{"reason":"x"}""");
        Assert.Equal((403, "scope", "urn:shardconsole:problem:scope"), (refused.Status, refused.Code, refused.Body.GetProperty("type").GetString()));
        Assert.Equal("forbidden", (await server.SendAsync("PUT", "/api/v1/settings", key, "{}")).Code);
    }
}
