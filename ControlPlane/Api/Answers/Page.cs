using System.Text.Json.Serialization;

namespace ShardConsole.ControlPlane.Api.Answers;

/// <summary>Some rows of a longer list.</summary>
/// <param name="Next">What the next page is asked with by older callers: an offset, or for the audit the value of "before"; null on the last page.</param>
/// <param name="Total">Rows of the whole list; null where nobody counted.</param>
/// <param name="Cursor">What the next page is asked with (?cursor=); null on the last page. It stays right while rows are added.</param>
internal sealed record Page<T>(IReadOnlyList<T> Items, long? Next, int? Total, string? Cursor = null) : IPage
{
    /// <summary>Why the cluster cannot tell what belongs in this list; left out if it can.</summary>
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
