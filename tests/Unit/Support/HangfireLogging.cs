using System.Runtime.CompilerServices;
using Hangfire.PostgreSql;

namespace ShardConsole.Unit.Support;

internal static class HangfireLogging
{
    // The installer takes its logger once, from Hangfire's global provider. That of a host which an earlier test has disposed throws.
    [ModuleInitializer]
    public static void InitializeInstaller() => RuntimeHelpers.RunClassConstructor(typeof(PostgreSqlObjectsInstaller).TypeHandle);
}
