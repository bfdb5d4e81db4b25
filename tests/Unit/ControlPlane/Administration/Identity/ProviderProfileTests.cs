using System.Text.Json;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.Administration.Identity;

public sealed class ProviderProfileTests
{
    // printf 'https://login.test 1001' | sha256sum
    private const string Tag = "#cfacba508305";

    [Theory]
    [InlineData("groups", """{"groups":["a",7,null,{}]}""", "{}", "a|7")]
    [InlineData("groups", """{"groups":"a b"}""", "{}", "a b")]
    [InlineData("groups", """{"groups":null}""", """{"groups":["userinfo"]}""", "userinfo")]
    [InlineData("groups", """{"groups":[]}""", """{"groups":["userinfo"]}""", "")]
    [InlineData("realm_access.roles", """{"realm_access":{"roles":["a"]}}""", "{}", "a")]
    [InlineData("https://example.org/groups", """{"https://example.org/groups":["a"]}""", "{}", "a")]
    [InlineData("realm_access.roles", """{"realm_access":"roles"}""", "[]", null)]
    public void Groups_are_read_in_the_forms_that_providers_send(string claim, string token, string userInfo, string? groups) =>
        Assert.Equal(groups?.Split('|', StringSplitOptions.RemoveEmptyEntries), Read(token, userInfo, claim).Groups);

    [Theory]
    [InlineData("""{"name":"Ann Lee","email":"ann@example.org","preferred_username":"ann"}""", "ann")]
    [InlineData("""{"name":"Zoë Lee","preferred_username":" "}""", "Zoë Lee")]
    [InlineData("{}", "1001")]
    [InlineData("""{"name":"a\n\u202en\u001bn"}""", "ann")]
    [InlineData("""{"name":"bob#0123456789ab"}""", "bob_0123456789ab")]
    [InlineData("""{"name":"Policy nightly"}""", "Policy_nightly")]
    public void A_name_is_visible_text_with_the_tag_of_issuer_and_subject(string token, string display) =>
        Assert.Equal(display + Tag, Read(token, "{}", "groups").Name);

    [Fact]
    public void Only_issuer_and_subject_make_two_names_the_same_person()
    {
        var ann = PersonName.Of("https://login.test", "1001", "ann");

        Assert.True(PersonName.Same(ann, PersonName.Of("https://login.test", "1001", new string('x', 1000))));
        Assert.False(PersonName.Same(ann, PersonName.Of("https://login.test", "1002", "ann")));
        Assert.False(PersonName.Same(ann, PersonName.Of("https://other.test", "1001", "ann")));
        Assert.False(PersonName.Same(ann, "ann"));
    }

    private static ProviderProfile Read(string token, string userInfo, string claim) =>
        ProviderProfile.Read(new("https://login.test", "1001"), [JsonElement.Parse(token), JsonElement.Parse(userInfo)], claim);
}
