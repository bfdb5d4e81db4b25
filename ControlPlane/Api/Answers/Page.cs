using System.Text.Json.Serialization;

namespace ShardConsole.ControlPlane.Api.Answers;

/// <summary>One page of a list.</summary>
/// <param name="Total">Rows in the whole list; null if not counted.</param>
/// <param name="Cursor">Pass it as ?cursor= to get the next page; null on the last page. It stays valid while rows are added.</param>
internal sealed record Page<T>(IReadOnlyList<T> Items, int? Total, string? Cursor = null) : IPage
    where T : notnull
{
    /// <summary>Why the cluster cannot provide this list; omitted if it can.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Unknown { get; init; }

    /// <inheritdoc/>
    Type IPage.RowType => typeof(T);

    /// <inheritdoc/>
    System.Collections.IEnumerable IPage.Rows => Items;
}

/// <summary>A page whose rows are of any type.</summary>
internal interface IPage
{
    /// <summary>Type of each row.</summary>
    Type RowType { get; }

    /// <summary>The rows.</summary>
    System.Collections.IEnumerable Rows { get; }
}
