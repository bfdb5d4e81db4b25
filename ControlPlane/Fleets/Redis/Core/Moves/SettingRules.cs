using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>The rule of <see cref="MoveChecks"/> for <see cref="ClientSettings"/>.</summary>
internal static class SettingRules
{
    public static IEnumerable<Objection?> Alike(PairCase pair)
    {
        if ((pair.From.Now!.Setup.Settings, pair.To.Now!.Setup.Settings) is not ({ } source, { } target))
        {
            return [];
        }

        return source.LostOn(target, pair.From.Now.Info, pair.To.Now.Info).Select(lost => Objection.Of(pair.To, new Finding(
            FindingLevel.Moves,
            $"It has {lost.Name} \"{lost.Target}\", and {pair.From.Name} has \"{lost.Source}\". After a move, {lost.Effect}. "
                + "Give both the same, in their configuration files too.",
            pair.To.Run($"CONFIG SET {lost.Name} '{lost.Source}'"))));
    }
}
