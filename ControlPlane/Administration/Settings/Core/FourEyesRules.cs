using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Administration.Settings.Core;

/// <summary>
/// The rule of four eyes against its own change: who could switch it off, approve and switch it on again would need nobody else. So whoever loosens it stays bound by it as it was, and
/// so do the policies, until another person sets it.
/// </summary>
internal static class FourEyesRules
{
    /// <summary>Whom a change leaves bound by the rule as it was; null where it is nobody.</summary>
    /// <param name="now">The settings in force.</param>
    /// <param name="next">Those that are to be; without <see cref="SettingsValues.LoosenedFourEyes"/> where the person sets the rule, and not just something beside it.</param>
    /// <param name="person">Who changes them.</param>
    /// <param name="isAlone">Nobody else could approve a plan: the rule would stop every plan for good.</param>
    public static LoosenedFourEyes? Binding(SettingsValues now, SettingsValues next, string person, bool isAlone)
    {
        if (Same(now, next))
        {
            // Another person who sets the rule to what it is agrees: both have decided it.
            return now.LoosenedFourEyes is { } bound && next.LoosenedFourEyes is null && !PersonName.Same(bound.By, person) ? null : now.LoosenedFourEyes;
        }

        var before = now.LoosenedFourEyes is { } own && PersonName.Same(own.By, person) ? own : new LoosenedFourEyes(person, now.FourEyes, now.FourEyesAboveMoves, now.FourEyesAboveBytes);
        return isAlone || AsksForAsMuch(next, before) ? null : before;
    }

    /// <summary>The settings with the rule that binds a person: as it is, or as it was before that person loosened it.</summary>
    /// <param name="person">Null: a policy, which is bound like whoever loosened it.</param>
    public static SettingsValues For(SettingsValues settings, string? person) => settings.LoosenedFourEyes is { } rule && (person is null || PersonName.Same(rule.By, person))
        ? settings with { FourEyes = rule.When, FourEyesAboveMoves = rule.AboveMoves, FourEyesAboveBytes = rule.AboveBytes } : settings;

    /// <summary>Whether a change asks for less than the rule in force, or than an earlier rule that still binds a person.</summary>
    public static bool Relaxes(SettingsValues now, SettingsValues next) => !Same(now, next)
        && !(AsksForAsMuch(next, new LoosenedFourEyes("", now.FourEyes, now.FourEyesAboveMoves, now.FourEyesAboveBytes))
            && (now.LoosenedFourEyes is not { } earlier || AsksForAsMuch(next, earlier)));

    private static bool Same(SettingsValues one, SettingsValues other) =>
        one.FourEyes == other.FourEyes && (one.FourEyes != FourEyes.Large || (one.FourEyesAboveMoves == other.FourEyesAboveMoves && one.FourEyesAboveBytes == other.FourEyesAboveBytes));

    private static bool AsksForAsMuch(SettingsValues next, LoosenedFourEyes before) => before.When switch
    {
        FourEyes.Off => true,
        FourEyes.Always => next.FourEyes == FourEyes.Always,
        _ => next.FourEyes == FourEyes.Always || (next.FourEyes == FourEyes.Large && next.FourEyesAboveMoves <= before.AboveMoves && next.FourEyesAboveBytes <= before.AboveBytes),
    };
}
