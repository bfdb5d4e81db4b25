using System.Text;
using Bunit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Load.KeyGroups.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Components;

public sealed class HotSlotsTests : ConsoleContext
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_untagged_hot_key_whose_slot_is_also_among_the_largest_is_listed_once(bool measuresSlots)
    {
        var cell = new KeyCell(measuresSlots ? Slot.Of("user:1"u8) : null, 3, "n1", 1000, 400, 3, 300)
        {
            Stored = Sample("user:1", "user:2", "user:3"),
            Requested = Sample("user:1"),
        };
        Cluster.Groups = KeyGroupTable.Of([cell]);

        var card = RenderAs<HotSlots>(Roles.Viewer);
        card.Render();

        Assert.Equal("user:1", card.Find("td.key-name code").TextContent.Trim());
        Assert.Distinct(card.FindAll("td a").Select(link => link.TextContent));
    }

    private static KeyMix[] Sample(params string[] keys) =>
        KeyMix.Of([.. keys.Select(key => new SampledKey(KeyName.Of(Encoding.UTF8.GetBytes(key)), 100))]);
}
