using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using ShardConsole.NodeAgent.State.Machines.Meta;

namespace ShardConsole.Unit.NodeAgent;

/// <summary>
/// Released nodes serialize by reflection, today's by generated code. Generated code sets an init-only property that the JSON lacks to
/// its type's default, not to its initializer, so such a property has to replace that value in its accessor.
/// </summary>
public sealed class GeneratedJsonTests
{
    private static readonly JsonSerializerOptions Reflected = JsonSerializerOptions.Web;

    public static TheoryData<Type> Contexts =>
        [.. typeof(MetaState).Assembly.GetTypes().Where(t => t.BaseType == typeof(JsonSerializerContext))];

    [Theory]
    [MemberData(nameof(Contexts))]
    public void Types_have_the_fields_and_the_defaults_that_reflection_gives_them(Type contextType)
    {
        var context = (JsonSerializerContext)Activator.CreateInstance(contextType, new JsonSerializerOptions(JsonSerializerDefaults.Web))!;
        var types = contextType.GetProperties().Select(property => property.GetValue(context)).OfType<JsonTypeInfo>()
            .Where(info => info is { Kind: JsonTypeInfoKind.Object, Type.IsAbstract: false })
            .Where(info => info.Type.FullName!.StartsWith("ShardConsole.", StringComparison.Ordinal)).ToList();

        Assert.NotEmpty(types);
        Assert.All(types, generated => Assert.Equal(Defaults(Reflected.GetTypeInfo(generated.Type)), Defaults(generated)));
    }

    private static List<(string Name, object? Value)> Defaults(JsonTypeInfo info)
    {
        var empty = JsonSerializer.Deserialize("{}", info)!;
        return [.. info.Properties.Where(p => p.Get is not null).Select(p => (p.Name, p.Set is null ? "computed" : p.Get!(empty)))];
    }
}
