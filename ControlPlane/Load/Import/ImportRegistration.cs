using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>Adds the import of historical query logs.</summary>
internal static class ImportRegistration
{
    /// <summary>Adds desk and queue.</summary>
    public static IServiceCollection AddImport(this IServiceCollection services, ImportOptions options) => services
        .AddSingleton(options)
        .AddSingleton<ImportStore>().AddSingleton<ImportCorrector>()
        .AddSingleton<ImportQueue>().AddHostedService(p => p.GetRequiredService<ImportQueue>())
        .AddSingleton<ImportDesk>().AddSingleton<IImportDesk>(p => p.GetRequiredService<ImportDesk>());
}
