namespace ShardConsole.Unit.ControlPlane.Api.Configuration;

internal static class ConfigurationSample
{
    public const string Url = "https://hooks.example.org/services/secret-path";

    public const string Text = """
        settings:
          comfortZone: 0.6
          fourEyes: off
        windows:
          - name: night
            kind: maintenance
            days: &weekend [saturday, sunday]
            from: 22:00
            to: 5:30
            timeZone: Europe/Berlin
          - {name: sale, kind: freeze, days: *weekend, from: "00:00", to: "00:00", firstDay: 2026-11-27, lastDay: 2026-11-30}
        policies:
          - name: "yes"
            enabled: true
            maxMoves: 8
            maxBytes: 2e9
            minConfidence: 0.8
            minGainMinutes: 5
            window: night
        constraints:
          - {name: "größter 🛒: #1", kind: pin, tags: ["{tenant-3}"]}
        events:
          - {name: Sale, rule: "weekly Friday 18:00", minutes: 90.001, factor: 2}
          - {name: Sale, rule: "daily 09:00", minutes: 30}
        webhooks:
          - name: on-call
            form: slack
            events: [overload, plan-proposed]
            url: ${HOOK}

        """;

    public static readonly Dictionary<string, string> Variables = new() { ["HOOK"] = Url };
}
