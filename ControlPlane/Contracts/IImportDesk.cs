namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Imports of historical query logs.</summary>
internal interface IImportDesk
{
    IReadOnlyList<ImportRow> List();

    /// <summary>Stores the log in the data folder and queues its import. The outcome has the import's id.</summary>
    Task<Outcome> UploadAsync(string fileName, Stream content, ImportSettings settings, string by, CancellationToken cancellation);

    /// <summary>Cancels an import that waits or runs.</summary>
    Task<Outcome> CancelAsync(long id, string by, CancellationToken cancellation);

    /// <summary>Takes what a done import brought out of the history again.</summary>
    Task<Outcome> TakeBackAsync(long id, string by, CancellationToken cancellation);
}
