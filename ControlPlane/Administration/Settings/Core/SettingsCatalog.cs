using System.Globalization;
using System.Text.Json;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.ControlPlane.Administration.Settings.Core;

/// <summary>All settings that may be changed: what they are called, their ranges, what they change. What is not here is an option of the start.</summary>
internal static class SettingsCatalog
{
    /// <summary>Most windows.</summary>
    public const int MaxWindows = 50;

    /// <summary>Most policies.</summary>
    public const int MaxPolicies = 50;

    /// <summary>Most constraints.</summary>
    public const int MaxConstraints = 200;

    /// <summary>The kinds of plan that a policy may name.</summary>
    public static readonly IReadOnlyList<string> KnownKinds = ["load", "reactive", "membership", "rebalance", "resize"];

    private const double Large = 1e15;
    private static readonly JsonSerializerOptions Json = SettingsJson.Options;

    private static readonly SettingField[] Fields =
    [
        new("forecastModel", "Forecast", "Model", "", "word", 0, 0, [Experts.Auto, .. Experts.Choices], "",
            "\"auto\" combines all models, weighted by their recent accuracy. Any other choice uses that model alone from the next forecast on, with the last value as its fallback.", false),
        Number("thresholdMillicores", "Planning", "Sharding threshold", "millicores", "number", 1, 1e6, "The planner offloads a shard whose predicted load score exceeds this value."),
        Number("comfortZone", "Planning", "Comfort zone", "of capacity", "ratio", 0.05, 1, "The planner offloads a node whose predicted utilisation exceeds this share of its capacity."),
        Number("quantile", "Planning", "Forecast percentile", "", "ratio", 0.5, 0.99,
            "The load to plan for: 90 % (p90) is exceeded one time in ten, 50 % is the median. A higher value moves more data, earlier."),
        Number("horizonHours", "Planning", "Planning horizon", "h", "number", 1, 48,
            "How far ahead the planner looks. Beyond the 24 h forecast, the previous day is repeated with wider intervals and without calendar events."),
        Number("planMaxMoves", "Planning", "Maximum moves per plan", "moves", "whole", 1, 1024, "Caps a plan's moves, even if some overload remains."),
        Number("planMaxBytes", "Planning", "Maximum data per plan", "bytes", "bytes", 1, Large, "Caps the data that a plan copies, even if some overload remains."),
        Number("minGainMinutes", "Planning", "Minimum benefit", "min", "number", 0, 1e6, "A plan is proposed only if it ends this much overload, or eases it by at least five points. An unforeseen overload has no known end, so ending it always counts as enough."),
        Number("hysteresis", "Planning", "Hysteresis", "of the limit", "ratio", 0, 0.5, "A plan aims below a limit by this margin plus 10 % of the limit, as far as the cluster has room."),
        Number("coolDownMinutes", "Planning", "Cooldown", "min", "number", 0, 1e5, "Minimum time between two moves of a segment."),
        Number("returnCoolDownMinutes", "Planning", "Return cooldown", "min", "number", 0, 1e5, "Minimum time before a segment moves back to its previous shard."),
        Number("forecastTolerance", "Planning", "Forecast drift tolerance", "of the threshold", "ratio", 0.01, 10,
            "A plan becomes stale when a source shard's forecast falls, or a target shard's rises, by more than this."),
        Switch("planAfterForecast", "Approval", "Plan after each forecast", "When off, the planner runs only on request."),
        Switch("autoApply", "Approval", "Auto-approval", "When off, all policies are disabled and every plan needs manual approval."),
        Switch("steering", "Approval", "Leader balancing",
            "Transfers leadership, without approval, off a node that is predicted to leave its comfort zone within five minutes. No data is copied. Freeze windows, paused rebalancing and two-person approval block it, like any policy."),
        new("fourEyes", "Approval", "Two-person approval", "", "word", 0, 0, [.. Enum.GetValues<FourEyes>().Select(Word)], "",
            "A plan must be approved by someone other than its requester, and never by a policy. Manual operations such as a drain are exempt. Relaxing this rule needs a second administrator before it applies to you.", false),
        Number("fourEyesAboveMoves", "Approval", "Large plan: moves", "moves", "whole", 0, 1024, "In \"Large\" mode, a plan with more moves needs two-person approval."),
        Number("fourEyesAboveBytes", "Approval", "Large plan: data", "bytes", "bytes", 0, Large, "In \"Large\" mode, a plan that copies more data needs two-person approval."),
        Number("movesPerNode", "Rollout", "Concurrent migrations per node", "moves", "whole", 1, 64, "Further migrations from or to the node are queued."),
        Number("backOffP99Ms", "Rollout", "Client latency limit", "ms", "number", 0, 60_000, "No new migration starts while the clients' p99 latency exceeds this. 0 disables the limit."),
        Number("expireMinutes", "Rollout", "Schedule expiry", "min", "number", 1, 10_080, "A scheduled plan expires if it has not started this long after its start time."),
        Number("minPrimaries", "Scaling", "Minimum size", "primaries", "whole", 3, ScalingOptions.MostPrimaries, "Neither the advice nor a scale-in goes below it."),
        Number("maxPrimaries", "Scaling", "Maximum size", "primaries", "whole", 3, ScalingOptions.MostPrimaries, "No scale-out goes above it. The advice does."),
        Switch("scaleIn", "Scaling", "Scale-in", "With --allow-scaling, proposes plans that remove nodes which ShardConsole added or was handed."),
        Number("serverHourPrice", "Scaling", "Price of a node", "per hour", "number", 0, 1e6, "In any currency. It turns the saved hours into money; 0 shows none."),
        Number("monitorEveryMinutes", "Servers", "MONITOR schedule", "min", "whole", 0, 30,
            "Samples every primary's requests for up to two seconds this often, which slows it meanwhile. That names hot keys, and lets plans work without slot statistics. 0 turns it off."),
    ];

    /// <summary>All fields with the values of <paramref name="start"/> as defaults.</summary>
    public static IReadOnlyList<SettingField> Describe(SettingsValues start, SettingsValues now)
    {
        var (defaults, present) = (Texts(start), Texts(now));
        return [.. Fields.Select(f => f with { Default = defaults[f.Name], ChangedHere = defaults[f.Name] != present[f.Name] })];
    }

    /// <summary>What is wrong, by field; empty when all can be used.</summary>
    /// <param name="inForce">Its time zones are accepted even if this host lacks them, so that other settings can be changed.</param>
    public static IReadOnlyDictionary<string, string[]> Problems(SettingsValues values, SettingsValues? inForce = null)
    {
        var problems = new SortedDictionary<string, string[]>(StringComparer.Ordinal);
        var numbers = JsonSerializer.SerializeToElement(values, Json);
        foreach (var field in Fields.Where(f => f.Kind is not ("switch" or "word")))
        {
            // What is not finite is written as its name.
            var number = numbers.GetProperty(field.Name);
            var value = number.ValueKind == JsonValueKind.Number ? number.GetDouble() : double.NaN;
            if (!(value >= field.Min && value <= field.Max))
            {
                problems[field.Name] = [string.Create(CultureInfo.InvariantCulture, $"{value} is outside {field.Min}..{field.Max} {field.Unit}").TrimEnd() + "."];
            }
        }

        if (values.MinPrimaries > values.MaxPrimaries)
        {
            problems.TryAdd("minPrimaries", [$"{values.MinPrimaries} is above maxPrimaries, which is {values.MaxPrimaries}."]);
        }

        if (values.ForecastModel != Experts.Auto && Experts.NumberOf(values.ForecastModel) is null)
        {
            problems["forecastModel"] = [$"\"{values.ForecastModel}\" is not one of {Experts.Auto}, {string.Join(", ", Experts.Choices)}."];
        }

        if (values.Windows.Count > MaxWindows || values.Windows.Select(w => WindowProblem(w, inForce)).FirstOrDefault(p => p is not null) is not null || Repeated(values.Windows.Select(w => w.Name)) is not null)
        {
            problems["windows"] = [values.Windows.Count > MaxWindows ? $"There are {values.Windows.Count} windows; the limit is {MaxWindows}."
                : values.Windows.Select(w => WindowProblem(w, inForce)).FirstOrDefault(p => p is not null) ?? $"The name \"{Repeated(values.Windows.Select(w => w.Name))}\" is used twice."];
        }

        var policyProblem = values.Policies.Count > MaxPolicies ? $"There are {values.Policies.Count} policies; the limit is {MaxPolicies}."
            : values.Policies.Select(p => PolicyProblem(p, values.Windows)).FirstOrDefault(p => p is not null)
            ?? (Repeated(values.Policies.Select(p => p.Name)) is { } twice ? $"The name \"{twice}\" is used twice." : null);
        if (policyProblem is not null)
        {
            problems["policies"] = [policyProblem];
        }

        var constraintProblem = values.Constraints.Count > MaxConstraints ? $"There are {values.Constraints.Count} constraints; the limit is {MaxConstraints}."
            : values.Constraints.Select(ConstraintRules.Problem).FirstOrDefault(p => p is not null)
            ?? (Repeated(values.Constraints.Select(c => c.Name)) is { } same ? $"The name \"{same}\" is used twice." : null);
        if (constraintProblem is not null)
        {
            problems["constraints"] = [constraintProblem];
        }

        var serverProblem = values.Servers.Count > ServerRule.MaxRules ? $"There are {values.Servers.Count} servers; the limit is {ServerRule.MaxRules}."
            : values.Servers.Select(rule => rule is null ? "An entry is null." : rule.Problem()).FirstOrDefault(p => p is not null)
            ?? (Repeated(values.Servers.Select(rule => rule.Name)) is { } again ? $"The name \"{again}\" is used twice." : null);
        if (serverProblem is not null)
        {
            problems["servers"] = [serverProblem];
        }

        return problems;
    }

    /// <summary>What differs, "thresholdMillicores: 250 → 200"; windows, policies and constraints by name.</summary>
    public static IReadOnlyList<string> Changes(SettingsValues before, SettingsValues after)
    {
        var (old, now) = (Texts(before), Texts(after));
        return
        [
            .. Fields.Where(f => old[f.Name] != now[f.Name]).Select(f => $"{f.Name}: {old[f.Name]} → {now[f.Name]}"),
            .. after.LoosenedFourEyes is { } bound && bound != before.LoosenedFourEyes ? [$"fourEyes: the previous rule ({Word(bound.When)}) applies to {bound.By} and to all policies until another administrator confirms the change"]
                : after.LoosenedFourEyes is null && before.LoosenedFourEyes is { } freed ? [$"fourEyes: the previous rule no longer applies to {freed.By} or to policies"] : Array.Empty<string>(),
            .. Changed("window", before.Windows.ToDictionary(w => w.Name, Text), after.Windows.ToDictionary(w => w.Name, Text)),
            .. Changed("constraint", before.Constraints.ToDictionary(c => c.Name, Text), after.Constraints.ToDictionary(c => c.Name, Text)),
            .. Changed("server", before.Servers.ToDictionary(s => s.Name, Text), after.Servers.ToDictionary(s => s.Name, Text)),
            .. Changed("policy", before.Policies.ToDictionary(p => p.Name, Text), after.Policies.ToDictionary(p => p.Name, Text)),
        ];
    }

    /// <summary>What is wrong with a policy, "field: problem"; null when it can be used.</summary>
    public static string? PolicyProblem(AutoApplyPolicy policy, IReadOnlyList<WindowRule> windows) =>
        string.IsNullOrWhiteSpace(policy.Name) || policy.Name.Length > 64 ? "name: must be 1 to 64 characters."
        : policy.MaxMoves is < 0 or > 1024 ? $"maxMoves: {policy.MaxMoves} is outside 0..1024."
        : policy.MaxBytes < 0 ? $"maxBytes: {policy.MaxBytes} is negative."
        : policy.MaxBytesPerDay < 0 ? $"maxBytesPerDay: {policy.MaxBytesPerDay} is negative. Omit it for no limit."
        : policy.MinConfidence is not (>= 0 and <= 1) ? $"minConfidence: {policy.MinConfidence} is outside 0..1."
        : policy.MinGainMinutes is not >= 0 ? $"minGainMinutes: {policy.MinGainMinutes} is negative."
        : policy.Kinds?.FirstOrDefault(k => !KnownKinds.Contains(k)) is { } kind ? $"kinds: \"{kind}\" is not one of {string.Join(", ", KnownKinds)}."
        : policy.Actions?.FirstOrDefault(a => !PlanActions.All.Contains(a)) is { } action ? $"actions: \"{action}\" is not one of {string.Join(", ", PlanActions.All)}."
        : policy.Window.Length > 0 && windows.All(w => w.Name != policy.Window || w.Kind != WindowKind.Maintenance) ? $"window: there is no maintenance window \"{policy.Window}\"."
        : null;

    private static string? WindowProblem(WindowRule window, SettingsValues? inForce) =>
        string.IsNullOrWhiteSpace(window.Name) || window.Name.Length > 64 ? "A window's name must be 1 to 64 characters."
        : WindowCalendar.Zone(window.TimeZone) is null && inForce?.Windows.Any(w => w.TimeZone == window.TimeZone) != true ? $"{window.Name}: \"{window.TimeZone}\" {TimeZones.NotFound}"
        : window.Days.Count > 7 || window.Days.Any(d => !Enum.IsDefined(d)) ? $"{window.Name}: days must be distinct days of the week."
        : !Enum.IsDefined(window.Kind) ? $"{window.Name}: kind must be maintenance or freeze."
        : window.FirstDay > window.LastDay ? $"{window.Name}: firstDay {window.FirstDay:O} is after lastDay {window.LastDay:O}."
        : null;

    private static string? Repeated(IEnumerable<string> names) => names.GroupBy(n => n, StringComparer.Ordinal).FirstOrDefault(g => g.Count() > 1)?.Key;

    private static Dictionary<string, string> Texts(SettingsValues values) => JsonSerializer.SerializeToElement(values, Json).EnumerateObject()
        .Where(p => p.Value.ValueKind is not JsonValueKind.Array).ToDictionary(p => p.Name, p => p.Value.ValueKind == JsonValueKind.String ? p.Value.GetString()! : p.Value.GetRawText());

    private static string Word(FourEyes when) => when.ToString().ToLowerInvariant();

    private static string Text<T>(T part) => JsonSerializer.Serialize(part, Json);

    private static IEnumerable<string> Changed(string what, Dictionary<string, string> before, Dictionary<string, string> after) => before.Keys.Union(after.Keys).Order(StringComparer.Ordinal)
        .Where(k => before.GetValueOrDefault(k) != after.GetValueOrDefault(k))
        .Select(k => $"{what} \"{k}\": {(before.ContainsKey(k) ? after.ContainsKey(k) ? "changed to " + after[k] : "removed" : "added as " + after[k])}");

    private static SettingField Number(string name, string group, string label, string unit, string kind, double min, double max, string effect) =>
        new(name, group, label, unit, kind, min, max, [], "", effect, false);

    private static SettingField Switch(string name, string group, string label, string effect) => new(name, group, label, "", "switch", 0, 1, [], "", effect, false);
}
