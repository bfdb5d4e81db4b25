using System.Text.Json;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Api.Security.SingleSignOn;

namespace ShardConsole.Unit.ControlPlane.Administration.Identity;

public sealed class ProviderClaimsTests
{
    [Theory]
    [InlineData("email", """{"email":"a@b.test","email_verified":true}""", "a@b.test")]
    [InlineData("email", """{"email":"a@b.test","email_verified":"true"}""", "a@b.test")]
    [InlineData("email", """{"email":"a@b.test","xms_edov":true}""", "a@b.test")]
    [InlineData("resource_access.ops.example.org.roles", """{"resource_access":{"ops.example.org":{"roles":["dba"]}}}""", "dba")]
    public void Groups_are_found(string claim, string token, string group) => Assert.Equal([group], Read(claim, token).Groups);

    [Theory]
    [InlineData("email", """{"email":"a@b.test","email_verified":false}""", "has not verified")]
    [InlineData("email", """{"email":"a@b.test"}""", "has not verified")]
    [InlineData("groups", """{"_claim_names":{"groups":"src1"}}""", "too many groups")]
    [InlineData("groups", """{"hasgroups":true}""", "too many groups")]
    [InlineData("groups", "{}", "sent no claim")]
    public void Missing_groups_are_explained(string claim, string token, string cause)
    {
        var profile = Read(claim, token);

        Assert.Null(profile.Groups);
        Assert.Contains(cause, SignInFailure.NoGroup(profile, new OidcOptions { GroupsClaim = claim }).Reason);
    }

    [Fact]
    public void The_verification_of_one_address_does_not_cover_another() => Assert.Equal(
        ["own@b.test"], Read("email", """{"email":"boss@b.test"}""", """{"email":"own@b.test","email_verified":true}""").Groups);

    private static ProviderProfile Read(string claim, params string[] sources) =>
        ProviderProfile.Read(new ProviderIdentity("https://issuer.test", "1"), [.. sources.Select(s => JsonElement.Parse(s))], claim);
}
