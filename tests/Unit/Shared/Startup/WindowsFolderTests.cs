using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.Shared.Startup;

[SupportedOSPlatform("windows")]
public sealed class WindowsFolderTests
{
    [Fact]
    public void A_new_folder_is_open_only_to_its_owner_and_the_system()
    {
        Assert.SkipUnless(OperatingSystem.IsWindows(), "Only Windows has access control lists.");
        var root = Directory.CreateTempSubdirectory("shardconsole-access-");
        var data = new DirectoryInfo(Path.Combine(root.FullName, "data"));
        using var self = WindowsIdentity.GetCurrent();

        PrivateFolder.Create(data.FullName);

        var rules = data.GetAccessControl().GetAccessRules(includeExplicit: true, includeInherited: true, typeof(SecurityIdentifier));
        root.Delete(recursive: true);
        Assert.Equal(
            new HashSet<IdentityReference> { self.User!, new SecurityIdentifier(WellKnownSidType.LocalSystemSid, null) },
            rules.Cast<FileSystemAccessRule>().Select(rule => rule.IdentityReference).ToHashSet());
    }
}
