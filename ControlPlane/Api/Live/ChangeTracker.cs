using System.IO.Hashing;
using System.Text.Json;

namespace ShardConsole.ControlPlane.Api.Live;

/// <summary>Finds the rows whose JSON has changed. Record equality cannot, because it compares lists by reference.</summary>
/// <param name="significant">Clears the fields that differ without the row having changed.</param>
internal sealed class ChangeTracker<T>(JsonSerializerOptions json, Func<T, T> significant)
{
    private HashSet<UInt128> seen = [];

    /// <summary>Returns the rows that the previous call did not have.</summary>
    public List<T> Update(IEnumerable<T> rows)
    {
        var (current, changed) = (new HashSet<UInt128>(), new List<T>());
        foreach (var row in rows)
        {
            var hash = XxHash128.HashToUInt128(JsonSerializer.SerializeToUtf8Bytes(significant(row), json));
            current.Add(hash);
            if (!seen.Contains(hash))
            {
                changed.Add(row);
            }
        }

        seen = current;
        return changed;
    }
}
