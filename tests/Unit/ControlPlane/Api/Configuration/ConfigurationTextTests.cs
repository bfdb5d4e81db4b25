using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Json.Schema;
using ShardConsole.ControlPlane.Api.Configuration.Core;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.ControlPlane.Platform.Tables.Yaml;
using ShardConsole.Unit.Tidy;

namespace ShardConsole.Unit.ControlPlane.Api.Configuration;

public sealed class ConfigurationTextTests
{
    private static readonly string SchemaFile = Path.Combine(Repository.Root, "deploy", "config.schema.json");

    [Theory]
    [InlineData("settings:\n  comfortZon: 0.5", "line 2: settings.comfortZon: unknown key; the nearest known one is comfortZone.")]
    [InlineData("setings:\n  comfortZone: 0.5", "line 1: setings: unknown key; the nearest known one is settings.")]
    [InlineData("settings:\n  comfortZone: 70", "line 2: settings.comfortZone: \"70\" is not a number in 0.05..1; write one in that range")]
    [InlineData("settings:\n  comfortZone: 0,7", "line 2: settings.comfortZone: \"0,7\" is not a number in 0.05..1; write it without")]
    [InlineData("settings:\n  comfortZone: NaN", "line 2: settings.comfortZone: \"NaN\" is not a number")]
    [InlineData("settings:\n  planMaxMoves: 1.5", "line 2: settings.planMaxMoves: \"1.5\" is not a whole number")]
    [InlineData("settings:\n  autoApply: no", "line 2: settings.autoApply: \"no\" is not true or false")]
    [InlineData("settings:\n  autoApply:\n  steering: true", "line 2: settings.autoApply: the value is missing")]
    [InlineData("settings:\n  steering: true\n  steering: false", "line 3: settings.steering: the key is already set in line 2")]
    [InlineData("events:\n  - name: a\n    minutes: 5", "line 2: events[0].rule: the key is required")]
    [InlineData("events:\n  name: a", "line 2: events: expected a list")]
    [InlineData("constraints:\n  - name: a\n    tags: [{tenant-3}]", "line 3: constraints[0].tags[0]: expected a single value; put it in")]
    [InlineData("windows:\n  - from: 24:00", "line 2: windows[0].from: \"24:00\" is not of the form 22:00")]
    [InlineData("settings: {}\n---\nevents: []", "line 3: a second document begins here")]
    [InlineData("settings:\n\tsteering: true", "line 2: the line is indented with a tab")]
    [InlineData("settings:\n  fourEyes: \"off", "line 2: this is not valid YAML")]
    [InlineData("events: &loop [*loop]", "line 1: events[0]: expected keys with values")]
    [InlineData("events: [*nothing]", "line 1: events[0]: the alias has no anchor")]
    [InlineData("webhooks:\n  - url: !Ref hook", "line 2: webhooks[0].url: YAML tags are not supported")]
    [InlineData("webhooks:\n  - {name: a, events: [], url: '${UNSET}'}", "line 2: webhooks[0].url: the variable UNSET is not set")]
    [InlineData("webhooks:\n  - {name: a, events: [], secret: '${SHARDCONSOLE_KEY}'}", "line 2: webhooks[0].secret: variables that start")]
    [InlineData("# nothing\n", "The file is empty")]
    public void An_error_names_the_line_and_the_key(string text, string start)
    {
        var variables = new Dictionary<string, string> { ["SHARDCONSOLE_KEY"] = "sck_1" };

        Assert.StartsWith(start, Assert.Throws<InputException>(() => ConfigurationText.Read(text, variables)).Message);
    }

    [Fact]
    public void Every_cut_or_damaged_file_is_read_or_refused_with_a_message()
    {
        var text = ConfigurationSample.Text;
        var damaged = Enumerable.Range(0, text.Length).SelectMany(at => new[] { text[..at], text.Insert(at, $"{"[{\"*&:-\t"[at % 8]}") });

        Assert.All(damaged.Append("events: " + new string('[', 400_000)), each =>
        {
            var thrown = Record.Exception(() => ConfigurationText.Read(each, ConfigurationSample.Variables));
            Assert.True(thrown is null or InputException, $"{thrown}");
        });
    }

    [Fact]
    public void UTF_16_is_read_and_another_encoding_is_refused()
    {
        const string Text = "events:\r\n  - name: Größe";

        Assert.Equal(Text, YamlReader.TextOf(new MemoryStream([.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(Text)])));
        var refused = Assert.Throws<InputException>(() => YamlReader.TextOf(new MemoryStream(Encoding.Latin1.GetBytes(Text))));
        Assert.StartsWith("line 2: the text is not UTF-8", refused.Message);
    }

    [Theory]
    [InlineData("a\u00A0b", "a b")]
    [InlineData("'a\u00A0b'", "a\u00A0b")]
    public void A_no_break_space_stays_only_in_quotes(string written, string name)
    {
        var file = YamlReader.Read($"constraints: [{{kind: pin, name: {written}}}]", ConfigurationShape.Root);

        Assert.Equal(name, $"{file.Root["constraints"]![0]!["name"]}");
    }

    [Fact]
    public void Only_the_named_variables_are_read_and_never_the_programs_own() =>
        Assert.Equal(["HOOK"], ConfigurationText.Variables("a: ${HOOK} ${SHARDCONSOLE_KEY} $HOME", name => name).Keys);

    [Fact]
    public void The_published_schema_is_current()
    {
        var options = new JsonSerializerOptions { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
        var generated = ConfigurationShape.Schema().ToJsonString(options).ReplaceLineEndings("\n") + "\n";
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
        {
            File.WriteAllText(SchemaFile, generated);
        }

        Assert.True(
            File.ReadAllText(SchemaFile) == generated,
            "Run: UPDATE_GOLDEN=1 dotnet test --project tests/Unit/ControlPlane --filter schema_is_current");
    }

    [Fact]
    public void A_schema_validator_accepts_the_sample_and_the_manuals_example_but_no_misspelt_key()
    {
        var schema = JsonSchema.FromText(ConfigurationShape.Schema().ToJsonString());
        var manual = File.ReadAllText(Path.Combine(Repository.Root, "docs/operations/command-line.md")).Split("```yaml\n")
            .Select(part => part.Split("```")[0]).Single(block => block.Contains("\npolicies:", StringComparison.Ordinal));

        Assert.All([ConfigurationSample.Text, manual], text =>
            Assert.True(schema.Evaluate(JsonSerializer.SerializeToElement(YamlReader.Read(text, ConfigurationShape.Root).Root)).IsValid));
        Assert.False(schema.Evaluate(JsonElement.Parse("""{"settings": {"comfortZon": 0.5}}""")).IsValid);
    }

    [Fact]
    public void A_value_keeps_its_limit_after_its_variables_are_filled_in()
    {
        var variables = new Dictionary<string, string> { ["A"] = new('a', 1000) };
        YamlContent Read(string secret) => ConfigurationText.Read($"webhooks:\n  - {{name: a, events: [], secret: '{secret}'}}", variables);

        Assert.Equal(2000, $"{Read("${A}${A}").Root["webhooks"]![0]!["secret"]}".Length);
        Assert.StartsWith(
            "line 2: webhooks[0].secret: with its variables it has 2001 characters",
            Assert.Throws<InputException>(() => Read("${A}${A}a")).Message);
    }
}
