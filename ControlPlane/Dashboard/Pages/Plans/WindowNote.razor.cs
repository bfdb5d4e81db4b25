using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Plans;

/// <summary>Says when plans may start.</summary>
public sealed partial class WindowNote
{
    // A freeze goes before everything; then the open window, then the next one. Null: there is none.
    private (string Label, string When, bool IsClosed, string Hint)? Window
    {
        get
        {
            var (rules, now) = (Settings.Current().Values.Windows, Queries.Summary().Now);
            switch (WindowCalendar.Freeze(rules, now))
            {
                case { Unknown: not null } freeze:
                    return ("Frozen", "time zone missing", true, $"{freeze.Rule.Name}: no migration starts {freeze.Lasts}.");
                case { IsEndless: true } freeze:
                    return ("Frozen", "without an end", true, $"{freeze.Rule.Name}: no migration starts until the windows are changed.");
                case { } freeze:
                    var hint = $"{freeze.Rule.Name}: no migration starts before {DisplayZone.Utc(freeze.End)}.";
                    return ("Frozen until", Zone.When(freeze.End, now), true, hint);
            }

            if (WindowCalendar.WhyClosed(rules) is { } closed)
            {
                return ("Maintenance", "time zone missing", true, $"{Show.Sentence(closed)}.");
            }

            if (WindowCalendar.Open(rules, WindowKind.Maintenance, now) is { } open)
            {
                var hint = $"{open.Rule.Name} is open until {DisplayZone.Utc(open.End)}.";
                return ("Maintenance until", Zone.When(open.End, now), false, hint);
            }

            if (WindowCalendar.Next(rules, now) is not { } next)
            {
                return null;
            }

            var span = $"from {DisplayZone.Utc(next.Start)} to {DisplayZone.Utc(next.Span.End)}";
            var when = $"{Zone.When(next.Start, now)}–{Zone.Clock(next.Span.End)}";
            return ("Maintenance", when, false, $"Next maintenance window: {next.Span.Rule.Name}, {span}.");
        }
    }

    private protected override Task LoadAsync(CancellationToken cancellation) => Task.CompletedTask;
}
