#nullable enable
using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.Build.Framework;

/// <summary>An MSBuild task that lists packages with their copyright and license texts. A license without a text fails the build.</summary>
public sealed class WriteNotices : Microsoft.Build.Utilities.Task
{
    private static readonly Regex LegalFile = new(@"^(licen[cs]e|copying|notices?|third-party-notices)(\.\w+)?$", RegexOptions.IgnoreCase);

    /// <summary>Each as ID/VERSION.</summary>
    public ITaskItem[] Packages { get; set; } = [];

    public ITaskItem[] Declared { get; set; } = [];

    public string[] PackageFolders { get; set; } = [];

    /// <summary>The folder with the preamble, and a text for each SPDX identifier.</summary>
    public string Texts { get; set; } = "";

    public string Output { get; set; } = "";

    public override bool Execute()
    {
        var notices = new StringBuilder(File.ReadAllText(Path.Combine(Texts, "preamble.txt")));
        var texts = new List<string>();
        foreach (var package in Packages.Select(item => item.ItemSpec).Distinct().OrderBy(name => name, StringComparer.OrdinalIgnoreCase))
        {
            var folder = PackageFolders.Select(root => Path.Combine(root, package.ToLowerInvariant())).First(Directory.Exists);
            var fields = XDocument.Load(Directory.GetFiles(folder, "*.nuspec").Single()).Descendants().ToLookup(e => e.Name.LocalName);
            string? Field(string name) => fields[name].FirstOrDefault()?.Value;

            var expression = fields["license"].FirstOrDefault(e => (string)e.Attribute("type") == "expression")?.Value
                ?? Declared.FirstOrDefault(item => item.ItemSpec == Field("id"))?.GetMetadata("Expression");
            var standard = (expression ?? "").Split([" OR "], StringSplitOptions.None).Select(id => Path.Combine(Texts, id + ".txt"));
            var files = standard.Where(File.Exists).Take(1)
                .Concat(Directory.GetFiles(folder).Where(file => LegalFile.IsMatch(Path.GetFileName(file))).OrderBy(file => file))
                .Select(file => File.ReadAllText(file).Replace("\r", "").Trim()).ToList();
            if (files.Count == 0)
            {
                Log.LogError($"The license \"{expression ?? Field("licenseUrl")}\" of {package} has no text. Add it to deploy/licenses.");
            }

            texts.AddRange(files.Except(texts).ToList());
            var source = (string?)fields["repository"].FirstOrDefault()?.Attribute("url") ?? Field("projectUrl");
            notices.Append($"\n{package.Replace('/', ' ')}\n  {Field("copyright") ?? Field("authors")}\n")
                .Append(source is null ? "" : $"  {source}\n")
                .Append($"  {expression ?? "License"}: {string.Join(", ", files.Select(text => $"[{texts.IndexOf(text) + 1}]"))}\n");
        }

        File.WriteAllText(Output, notices + string.Concat(texts.Select((text, i) => $"\n{new string('=', 40)} [{i + 1}]\n\n{text}\n")));
        return !Log.HasLoggedErrors;
    }
}
