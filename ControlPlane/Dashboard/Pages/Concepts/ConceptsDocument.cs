using Markdig;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Concepts;

/// <summary><c>docs/concepts.md</c>, embedded at build time so that the help works offline.</summary>
internal static class ConceptsDocument
{
    private static readonly MarkdownPipeline Pipeline =
        new MarkdownPipelineBuilder().UsePipeTables().UseAutoIdentifiers().DisableHtml().Build();

    private static readonly Lazy<string> Rendered = new(() => Render(Read()));

    public static string Html => Rendered.Value;

    /// <summary>Renders without the title, which the page supplies. A link to another file becomes text that names the file.</summary>
    public static string Render(string markdown)
    {
        var document = Markdown.Parse(markdown, Pipeline);
        if (document is [HeadingBlock { Level: 1 }, ..])
        {
            document.RemoveAt(0);
        }

        // The console does not ship Mermaid, and the text beside a diagram says the same.
        foreach (var diagram in document.Descendants<FencedCodeBlock>().Where(block => block.Info == "mermaid").ToList())
        {
            diagram.Parent?.Remove(diagram);
        }

        foreach (var link in document.Descendants<LinkInline>().ToList())
        {
            var url = link.Url ?? "";
            if (url.StartsWith('#'))
            {
                // A bare fragment would resolve against the document's base, which is the overview.
                link.Url = Urls.Concepts + url;
            }
            else if (!url.Contains("://", StringComparison.Ordinal))
            {
                var path = new Uri(new Uri("file:///docs/"), url.Split('#')[0]).AbsolutePath.TrimStart('/');
                link.AppendChild(new LiteralInline($" (see {path})"));
                link.ReplaceBy(new ContainerInline());
            }
        }

        return document.ToHtml(Pipeline);
    }

    private static string Read()
    {
        using var reader = new StreamReader(typeof(ConceptsDocument).Assembly.GetManifestResourceStream("concepts.md")!);
        return reader.ReadToEnd();
    }
}
