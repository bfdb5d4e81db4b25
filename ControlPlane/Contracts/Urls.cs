using System.Globalization;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Every address of the console, relative to the document's base, so that links also work under a path base.</summary>
internal static class Urls
{
    public const string Overview = "./";
    public const string Heatmap = "heatmap";
    public const string Fleet = "fleet";
    public const string Shards = "fleet?view=shards";
    public const string Clients = "clients";
    public const string Timeline = "timeline";
    public const string Clusters = "clusters";
    public const string Plans = "plans";
    public const string WhatIf = "what-if";
    public const string Migrations = "migrations";
    public const string Import = "import";
    public const string Quality = "forecast";
    public const string Capacity = "capacity";
    public const string Scaling = "settings?tab=scaling";
    public const string Events = "events";
    public const string Integrity = "integrity";
    public const string Doctor = "doctor";
    public const string Instances = "instances";
    public const string Audit = "audit";
    public const string Settings = "settings";
    public const string Constraints = "settings?tab=constraints";
    public const string Webhooks = "settings?tab=notifications";
    public const string Access = "access";
    public const string Patterns = "patterns";
    public const string Calls = "api-calls";
    public const string Concepts = "concepts";
    public const string SignIn = "sign-in";
    public const string Forbidden = "forbidden";
    public const string Error = "error";
    public const string NotFound = "not-found";
    public const string Jobs = "jobs";
    public const string Swagger = "swagger";

    /// <summary>Where the session is created (POST) by the sign-in page.</summary>
    public const string Session = "session";

    /// <summary>Where signing out posts to.</summary>
    public const string SignOut = "session/end";

    /// <summary>Where the first administrator is created (POST) by the welcome page.</summary>
    public const string Setup = "setup";

    /// <summary>Where a new password posts to, by a link that an administrator made.</summary>
    public const string PasswordReset = "password-reset";

    /// <summary>Query parameter of the segment drawer, on any page.</summary>
    public const string SegmentParameter = "segment";

    /// <summary>An address as a route, and as the API and webhooks give it: "/plans". A route stays as it is.</summary>
    public static string Rooted(string url) => url.StartsWith('/') ? url : "/" + (url.StartsWith(Overview, StringComparison.Ordinal) ? url[Overview.Length..] : url);

    /// <summary>A plan's page; by its short name where the list names it so.</summary>
    public static string Plan(string id) => $"{Plans}/{Uri.EscapeDataString(id)}";

    /// <summary>The overview as it was at a past moment, model time.</summary>
    public static string OverviewAt(DateTimeOffset at) => $"{Overview}?at={Time(at)}";

    public static string TimelineOf(DateTimeOffset from, DateTimeOffset to) => $"{Timeline}?from={Time(from)}&to={Time(to)}";

    /// <summary>The timeline, opened at an incident.</summary>
    public static string Incident(long id) => $"{Timeline}?incident={id}";

    /// <summary>A time in an address.</summary>
    public static string Time(DateTimeOffset at) => at.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture);

    /// <summary>What would have been without a plan, with its moves, and otherwise.</summary>
    public static string WhatIfOf(string plan) => $"{Plan(plan)}/what-if";

    /// <summary>A kept replay.</summary>
    public static string WhatIfRun(string run) => $"{WhatIf}?run={Uri.EscapeDataString(run)}";

    /// <summary>The heatmap of one shard's segments, the hottest first.</summary>
    public static string HeatmapOf(ShardId shard) => $"{Heatmap}?order=hot&shard={shard.Value.ToString(CultureInfo.InvariantCulture)}";

    /// <summary>How good the forecasts of one segment are.</summary>
    public static string QualityOf(SegmentId segment) => $"{Quality}?scope={segment}";

    /// <summary>The heatmap with a segment's drawer open.</summary>
    public static string Segment(SegmentId segment) => $"{Heatmap}?{SegmentParameter}={segment}";

    /// <summary>A number in an address; null: none. Links lose and gain letters on their way through a chat, and no page fails for that.</summary>
    public static long? Number(string? text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>A day in an address, "2026-11-19", or a month, "2026-11", as its first; null: none, or one that is too far away to reckon with in every zone.</summary>
    public static DateOnly? Day(string? text) =>
        DateOnly.TryParseExact(text, ["yyyy-MM-dd", "yyyy-MM"], CultureInfo.InvariantCulture, DateTimeStyles.None, out var day) && day.Year is >= 1970 and < 9000 ? day : null;

    /// <summary>The nodes, with one of them opened.</summary>
    public static string Node(string name) => $"{Fleet}?node={Uri.EscapeDataString(name)}";
}
