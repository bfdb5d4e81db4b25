namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The keys of the imported logs.</summary>
internal interface IImportedKeys
{
    /// <summary>The key that had most of a segment's requests; null if none had.</summary>
    string? ImportedKeyOf(int segment);
}
