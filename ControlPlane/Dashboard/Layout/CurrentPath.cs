using Microsoft.AspNetCore.Components;

namespace ShardConsole.ControlPlane.Dashboard.Layout;

internal static class CurrentPath
{
    /// <summary>The open page, relative to the console's base and without its query.</summary>
    public static string Path(this NavigationManager navigation) =>
        navigation.ToBaseRelativePath(new Uri(navigation.Uri).GetLeftPart(UriPartial.Path));
}
