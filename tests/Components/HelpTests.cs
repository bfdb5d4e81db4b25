using Bunit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Layout;
using ShardConsole.ControlPlane.Dashboard.Pages.Concepts;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.Components;

/// <summary>Tooltips, the concepts page, and the pages that the top bar links to.</summary>
public sealed class HelpTests : ConsoleContext
{
    [Fact]
    public void The_help_button_leads_to_a_page_that_defines_every_term_with_a_tooltip()
    {
        var terms = typeof(Glossary).GetFields().Select(field => ((GlossaryEntry)field.GetValue(null)!).Name).ToList();

        var page = RenderAs<ConceptsPage>("viewer");

        Assert.Equal(Urls.Concepts, RenderAs<SideMenu>("viewer").Find("a[title=Help]").GetAttribute("href"));
        Assert.Contains("comfort zone", terms);
        Assert.Empty(terms.Except(page.FindAll("td:first-child").Select(cell => cell.TextContent)));
        Assert.Single(page.FindAll("h1"));
    }

    [Theory]
    [InlineData("[*approval*](operations/plans.md#policies)", "<p><em>approval</em> (see docs/operations/plans.md)</p>")]
    [InlineData("[layers](../ARCHITECTURE.md)", "<p>layers (see ARCHITECTURE.md)</p>")]
    [InlineData("[time](#model-time)", "<p><a href=\"concepts#model-time\">time</a></p>")]
    [InlineData("[Raft](https://example.org/raft)", "<p><a href=\"https://example.org/raft\">Raft</a></p>")]
    [InlineData("<b>key</b>", "<p>&lt;b&gt;key&lt;/b&gt;</p>")]
    public void No_link_of_the_concepts_is_dead(string markdown, string html) =>
        Assert.Equal(html, ConceptsDocument.Render(markdown).Trim());

    [Fact]
    public void The_help_shows_code_but_not_the_source_of_a_diagram()
    {
        var html = ConceptsDocument.Render("```mermaid\nflowchart LR\n```\n\n```\nGET key\n```");

        Assert.Equal("<pre><code>GET key\n</code></pre>", html.Trim());
        Assert.DoesNotContain("flowchart", RenderAs<ConceptsPage>("viewer").Markup, StringComparison.Ordinal);
    }

    [Fact]
    public void A_term_adds_its_definition_but_no_text_and_no_tab_stop()
    {
        var term = Render<Term>(p => p.Add(x => x.Of, Glossary.Segment).Add(x => x.Text, "segments"));

        Assert.Equal("segments", TextOf(term));
        Assert.Equal(Glossary.Segment.Definition, term.Find(".term:not([tabindex])").GetAttribute("aria-description"));
    }

    [Fact]
    public void Jobs_are_in_an_administrators_help_only()
    {
        Assert.Single(RenderAs<ConceptsPage>("administrator").FindAll("a[href=jobs][target=_top]"));
        Assert.Empty(RenderAs<ConceptsPage>("operator").FindAll("a[href=jobs]"));
    }
}
