using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.Repositories;
using ShardConsole.ControlPlane.Platform.Runtime.Documents;

namespace ShardConsole.ControlPlane.Platform.Data;

/// <summary>Stores the keys that protect cookies and webhook secrets, under the same names in a folder and in PostgreSQL.</summary>
internal static class KeyRing
{
    public const string Folder = "keys";

    public static IDataProtectionBuilder PersistKeysTo(this IDataProtectionBuilder builder, DataFolder folder)
    {
        if (folder.Postgres is not null)
        {
            builder.Services.Configure<KeyManagementOptions>(options => options.XmlRepository = new Repository(folder.Documents));
            return builder;
        }

        // Reading the keys is enough to forge a session.
        var keys = Directory.CreateDirectory(Path.Combine(folder.Path, Folder));
        if (!OperatingSystem.IsWindows())
        {
            keys.UnixFileMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        }

        return builder.PersistKeysToFileSystem(keys);
    }

    private sealed class Repository(IDocumentStore documents) : IXmlRepository
    {
        public IReadOnlyCollection<XElement> GetAllElements() =>
            [.. documents.List(Folder).Select(documents.ReadText).OfType<string>().Select(XElement.Parse)];

        public void StoreElement(XElement element, string friendlyName) =>
            documents.WriteText($"{Folder}/{friendlyName}.xml", element.ToString());
    }
}
