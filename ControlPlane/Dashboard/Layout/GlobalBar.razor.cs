using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.ControlPlane.Dashboard.Layout;

/// <summary>The line over every page: search, the state of the cluster, Halt all, theme, account.</summary>
public sealed partial class GlobalBar
{
    private static readonly (string Mode, string Label)[] Themes = [("system", "System"), ("dark", "Dark"), ("light", "Light")];
    private static readonly (string Rows, string Label)[] Rows = [("compact", "Compact rows"), ("normal", "Normal rows"), ("comfortable", "Comfortable rows")];

    [CascadingParameter]
    private MainLayout? Shell { get; set; }

    [Inject]
    private ISettingsDesk Settings { get; set; } = null!;

    // A freeze goes before everything; then the open window, then the next one. Null: there is none.
    private (string Label, string When, bool Frozen, string Hint)? Window
    {
        get
        {
            var (rules, now) = (Settings.Current().Values.Windows, Queries.Summary().Now);
            if (WindowCalendar.Freeze(rules, now) is { } freeze)
            {
                return freeze.Unknown is not null ? ("Frozen", "time zone missing", true, $"{freeze.Rule.Name}: no migration starts {freeze.Lasts}.")
                    : freeze.IsEndless ? ("Frozen", "without an end", true, $"{freeze.Rule.Name}: no migration starts until the windows are changed.")
                    : ("Frozen until", Zone.When(freeze.End, now), true, $"{freeze.Rule.Name}: no migration starts before {DisplayZone.Utc(freeze.End)}.");
            }

            if (WindowCalendar.WhyClosed(rules) is { } closed)
            {
                return ("Maintenance", "time zone missing", true, $"{Show.Sentence(closed)}.");
            }

            if (WindowCalendar.Open(rules, WindowKind.Maintenance, now) is { } open)
            {
                return ("Maintenance until", Zone.When(open.End, now), false, $"{open.Rule.Name} is open until {DisplayZone.Utc(open.End)}.");
            }

            return WindowCalendar.Next(rules, now) is { } next
                ? ("Maintenance", $"{Zone.When(next.Start, now)}–{Zone.Clock(next.Span.End)}", false, $"Next maintenance window: {next.Span.Rule.Name}, from {DisplayZone.Utc(next.Start)} to {DisplayZone.Utc(next.Span.End)}.")
                : null;
        }
    }

    private string Initials => string.Concat(UserName.Split('.', '-', ' ').Where(p => p.Length > 0).Take(2).Select(p => char.ToUpperInvariant(p[0])));

    private protected override Task LoadAsync(CancellationToken cancellation) => Task.CompletedTask;

    private void ToggleLive() => Live.Toggle(Queries.Summary().Now);
}
