using ShardConsole.ControlPlane.Api.Answers;

namespace ShardConsole.ControlPlane.Api.Requests;

/// <summary>How a caller asks for a page of a list: ?limit= and ?cursor=.</summary>
/// <param name="Limit">Rows at most.</param>
/// <param name="After">Where reading goes on; null: from the beginning.</param>
internal readonly record struct Paging(int Limit, PagePlace? After)
{
    /// <summary>What the documents say of it.</summary>
    public const string Words = "limit: the page size. cursor: the previous response's cursor; it stays valid while rows are added. The Link header points to the next page.";

    /// <summary>The same where the answer is a plain array.</summary>
    public const string ArrayWords = "Returns all rows, or one page if limit or cursor is given. The Link header points to the next page.";

    private const int ArrayLimit = 100;
    private const int MaxArrayLimit = 1000;

    /// <summary>The rows before the page, for what <see cref="ReadByPlace"/> has read.</summary>
    public int Offset => (int)Math.Clamp(After?.Order ?? 0, 0, int.MaxValue);

    /// <summary>Reads and checks them.</summary>
    /// <param name="list">Name of the list, as its cursors quote it.</param>
    public static Paging Read(RequestCheck check, string list, int? limit, string? cursor, int otherwise, int max)
    {
        var count = check.Number("limit", limit, otherwise, 1, max);
        PagePlace place = default;
        if (cursor is not null && !PageCursor.TryRead(list, cursor, out place))
        {
            check.Add("cursor", "Invalid cursor. Use one that this list returned, or omit it for the first page.");
        }

        return new Paging(count, cursor is null ? null : place);
    }

    /// <summary>The page of a list that is at hand and whose order changes: a cursor of it is a place.</summary>
    public static Paging ReadByPlace(RequestCheck check, int? limit, string? cursor, int otherwise, int max) =>
        Read(check, PageCursor.ByPlace, limit, cursor, otherwise, max);

    /// <summary>The page of a list that is at hand, in its own order, for what <see cref="ReadByPlace"/> has read.</summary>
    public Page<T> ByPlace<T>(IReadOnlyList<T> all, HttpContext http)
        where T : notnull
    {
        var items = all.Skip(Offset).Take(IsWhole(http) ? all.Count : Limit).ToList();
        var (next, more) = (Offset + items.Count, Offset + items.Count < all.Count && items.Count > 0);
        var cursor = more ? PageCursor.Of(PageCursor.ByPlace, next, "") : null;
        Link(http, cursor);
        return new Page<T>(items, all.Count, cursor);
    }

    /// <summary>The page of a list that is at hand, the largest order first.</summary>
    public Page<T> Of<T>(string list, IEnumerable<T> all, Func<T, long> order, Func<T, string> key, HttpContext http)
        where T : notnull
    {
        var sorted = all.OrderByDescending(order).ThenBy(key, StringComparer.Ordinal).ToList();
        var first = After is { } after ? sorted.TakeWhile(r => order(r) > after.Order || (order(r) == after.Order && string.CompareOrdinal(key(r), after.Key) <= 0)).Count() : 0;
        var items = sorted.Skip(first).Take(IsWhole(http) ? sorted.Count : Limit).ToList();
        var more = first + items.Count < sorted.Count && items.Count > 0;
        var cursor = more ? PageCursor.Of(list, order(items[^1]), key(items[^1])) : null;
        Link(http, cursor);
        return new Page<T>(items, sorted.Count, cursor);
    }

    /// <summary>The same for lists whose answers have been plain arrays: all rows where neither limit nor cursor is given, else the rows of a page, and its cursor in the headers.</summary>
    public static IResult Rows<T>(string list, IEnumerable<T> all, Func<T, long> order, Func<T, string> key, int? limit, string? cursor, HttpContext http)
        where T : notnull
    {
        if (limit is null && cursor is null)
        {
            return Results.Ok(all);
        }

        var check = new RequestCheck();
        var paging = Read(check, list, limit, cursor, ArrayLimit, MaxArrayLimit);
        return check.Refusal ?? Results.Ok(paging.Of(list, all, order, key, http).Items);
    }

    /// <summary>Says in the header Link where the next page is (RFC 8288), for lists whose answers are plain arrays too.</summary>
    public static void Link(HttpContext http, string? cursor)
    {
        if (cursor is null)
        {
            return;
        }

        var query = http.Request.Query.Where(q => q.Key != "cursor")
            .SelectMany(q => q.Value.Select(v => $"{Uri.EscapeDataString(q.Key)}={Uri.EscapeDataString(v ?? "")}")).Append($"cursor={cursor}");
        http.Response.Headers.Link = $"<{http.Request.PathBase}{http.Request.Path}?{string.Join('&', query)}>; rel=\"next\"";
    }

    private static bool IsWhole(HttpContext http) => CsvFilter.IsAskedFor(http.Request) && !http.Request.Query.ContainsKey("limit");
}
