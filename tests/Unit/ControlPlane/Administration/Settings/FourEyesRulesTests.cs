using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.Administration.Settings;

public sealed class FourEyesRulesTests
{
    private static readonly SettingsValues Always = new() { FourEyes = FourEyes.Always };
    private static readonly SettingsValues Off = new();

    [Fact]
    public void Who_loosens_the_rule_stays_bound_by_it_as_it_was_through_all_steps()
    {
        var large = Change(Always, Large(10), "ann");
        Assert.Equal(new LoosenedFourEyes("ann", FourEyes.Always, 0, 0), large.LoosenedFourEyes);

        var off = Change(large, Off, "ann");
        Assert.Equal(FourEyes.Always, FourEyesRules.For(off, "ann").FourEyes);
        Assert.Equal(FourEyes.Always, FourEyesRules.For(off, null).FourEyes);
        Assert.Equal(FourEyes.Off, FourEyesRules.For(off, "bob").FourEyes);
    }

    [Fact]
    public void Another_person_who_sets_the_rule_frees_the_first_and_is_bound_in_turn()
    {
        var off = Change(Change(Always, Large(10), "ann"), Off, "bob");

        Assert.Equal(FourEyes.Off, FourEyesRules.For(off, "ann").FourEyes);
        Assert.Equal(FourEyes.Large, FourEyesRules.For(off, "bob").FourEyes);
    }

    [Fact]
    public void Another_person_who_sets_the_rule_to_what_it_is_agrees_and_then_nobody_is_bound()
    {
        var off = Change(Always, Off, "ann");

        Assert.Equal(off.LoosenedFourEyes, Change(off, Off, "ann").LoosenedFourEyes);
        Assert.Null(Change(off, Off, "bob").LoosenedFourEyes);
    }

    [Fact]
    public void What_asks_for_as_much_binds_nobody_and_other_settings_change_nothing()
    {
        Assert.Null(Change(Large(10), Always, "ann").LoosenedFourEyes);
        Assert.Null(Change(Large(10), Large(5), "ann").LoosenedFourEyes);
        var off = Change(Always, Off, "ann");
        Assert.Equal(off.LoosenedFourEyes, Change(off, off with { ComfortZone = 0.5 }, "bob").LoosenedFourEyes);
        Assert.Null(Change(off, Always, "ann").LoosenedFourEyes);
    }

    private static SettingsValues Large(int moves) => new() { FourEyes = FourEyes.Large, FourEyesAboveMoves = moves };

    private static SettingsValues Change(SettingsValues now, SettingsValues next, string by) => next with { LoosenedFourEyes = FourEyesRules.Binding(now, next, by, isAlone: false) };
}
