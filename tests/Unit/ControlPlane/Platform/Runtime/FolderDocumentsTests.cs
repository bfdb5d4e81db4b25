using ShardConsole.ControlPlane.Platform.Runtime.Documents;

namespace ShardConsole.Unit.ControlPlane.Platform.Runtime;

public sealed class FolderDocumentsTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-unit-");

    public void Dispose() => folder.Delete(recursive: true);

    [Fact]
    public void A_document_can_be_replaced_while_it_is_read()
    {
        var documents = new FolderDocuments(folder.FullName);
        documents.WriteText("clock.json", "old");
        using var reader = new StreamReader(documents.OpenRead("clock.json")!);

        documents.WriteText("clock.json", "new");

        Assert.Equal(("old", "new"), (reader.ReadToEnd(), documents.ReadText("clock.json")));
    }
}
