using System.Net;
using System.Net.Sockets;

namespace ShardConsole.EndToEnd.Scaling;

/// <summary>A provisioning command that passes its arguments to the test, and prints the test's answer.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Interoperability", "CA1416", Justification = "These tests run on Linux.")]
internal sealed class ProvisionScript : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-provision-");
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly Func<string[], Task<string[]>> answer;

    /// <param name="answer">Returns the lines to print. An <see cref="InvalidOperationException"/> makes the command fail.</param>
    public ProvisionScript(Func<string[], Task<string[]>> answer)
    {
        this.answer = answer;
        listener.Start();
        File.WriteAllText(Command, $"""
            #!/usr/bin/env bash
            exec 3<> /dev/tcp/127.0.0.1/{((IPEndPoint)listener.LocalEndpoint).Port}
            echo "$*" >&3
            read -r code <&3
            if [ "$code" = 0 ]; then cat <&3; else cat <&3 >&2; fi
            exit "$code"
            """);
        File.SetUnixFileMode(Command, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        _ = AcceptAsync();
    }

    public string Command => Path.Combine(folder.FullName, "provision");

    public void Dispose()
    {
        listener.Dispose();
        folder.Delete(recursive: true);
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = AnswerAsync(await listener.AcceptTcpClientAsync());
        }
    }

    private async Task AnswerAsync(TcpClient client)
    {
        using var connection = client;
        await using var writer = new StreamWriter(client.GetStream());
        var words = (await new StreamReader(client.GetStream()).ReadLineAsync())!.Split(' ');
        try
        {
            await writer.WriteLineAsync(string.Join('\n', ["0", .. await answer(words)]));
        }
        catch (InvalidOperationException e)
        {
            await writer.WriteLineAsync($"3\n{e.Message}");
        }
    }
}
