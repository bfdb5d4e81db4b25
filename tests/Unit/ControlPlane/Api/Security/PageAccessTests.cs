using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Components.Endpoints;
using Microsoft.AspNetCore.Http;
using ShardConsole.ControlPlane.Api.Security;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Pages.Access;

namespace ShardConsole.Unit.ControlPlane.Api.Security;

/// <summary>Who may not see a page is told so in its place; whoever has no session has to sign in.</summary>
public sealed class PageAccessTests
{
    private static readonly AuthorizationPolicy Policy = new AuthorizationPolicyBuilder().RequireRole(Roles.Administrator).Build();

    [Fact]
    public async Task A_page_that_a_role_does_not_reach_keeps_its_address_and_says_403()
    {
        var context = new DefaultHttpContext();
        context.SetEndpoint(new Endpoint(null, new EndpointMetadataCollection(new ComponentTypeMetadata(typeof(AccessPage))), "access"));
        var passed = false;
        Task Next(HttpContext at)
        {
            passed = at == context;
            return Task.CompletedTask;
        }

        await new PageAccess().HandleAsync(Next, context, Policy, PolicyAuthorizationResult.Forbid());

        Assert.Equal((true, 403), (passed, context.Response.StatusCode));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Everything_else_is_refused_as_usual(bool isPage)
    {
        var context = new DefaultHttpContext { RequestServices = new NoServices() };
        context.SetEndpoint(new Endpoint(null, isPage ? new EndpointMetadataCollection(new ComponentTypeMetadata(typeof(AccessPage))) : EndpointMetadataCollection.Empty, "x"));

        // The usual handler asks the authentication, which is not there.
        await Assert.ThrowsAsync<InvalidOperationException>(() => new PageAccess().HandleAsync(
            _ => throw new NotSupportedException("It went on."), context, Policy, isPage ? PolicyAuthorizationResult.Challenge() : PolicyAuthorizationResult.Forbid()));
    }

    private sealed class NoServices : IServiceProvider
    {
        public object? GetService(Type serviceType) => null;
    }
}
