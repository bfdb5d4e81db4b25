using System.Xml;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Platform.Runtime.Documents;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Platform.Data;

/// <summary>Stores the keys that protect cookies and webhook secrets, under the same names in a folder and in PostgreSQL.</summary>
internal static partial class KeyRing
{
    public const string Folder = "keys";

    private const string Extension = ".xml";

    public static IDataProtectionBuilder PersistKeysTo(this IDataProtectionBuilder builder, DataFolder folder)
    {
        if (folder.Postgres is null)
        {
            // Reading the keys is enough to forge a session.
            var keys = Directory.CreateDirectory(Path.Combine(folder.Path, Folder));
            if (!OperatingSystem.IsWindows())
            {
                keys.UnixFileMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
            }
        }

        builder.Services.AddOptions<KeyManagementOptions>().Configure<IServiceProvider>((options, services) =>
            options.XmlRepository = new Repository(folder, services.GetService<ILogger<Repository>>() ?? NullLogger<Repository>.Instance));
        return builder;
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{File} is damaged and is ignored ({Reason}). Restore it, or delete it and enter the webhooks' secrets again")]
    private static partial void Damaged(ILogger logger, string file, string reason);

    /// <summary>The framework's repository of files does not sync a new key, and one empty file makes it refuse every sign-in.</summary>
    private sealed class Repository(DataFolder folder, ILogger log) : IXmlRepository
    {
        // Earlier versions left a ".tmp" file behind if they were killed while they wrote a key.
        public IReadOnlyCollection<XElement> GetAllElements() =>
        [
            .. folder.Documents.List(Folder).Where(name => name.EndsWith(Extension, StringComparison.Ordinal)).Select(Read)
                .OfType<XElement>(),
        ];

        public void StoreElement(XElement element, string friendlyName)
        {
            var name = $"{Folder}/{friendlyName}{Extension}";
            if (folder.Postgres is null)
            {
                PrivateFile.Replace(Path.Combine(folder.Path, name), element.ToString());
                return;
            }

            folder.Documents.WriteText(name, element.ToString());
        }

        private XElement? Read(string name)
        {
            try
            {
                return folder.Documents.ReadText(name) is { } text ? XElement.Parse(text) : null;
            }
            catch (XmlException e)
            {
                Damaged(log, folder.Documents.Describe(name), e.Message);
                return null;
            }
        }
    }
}
