using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Redis.Differential;

/// <summary>A redis-server 7.0 from the PATH, on a Unix socket in a temporary folder, and one connection to it.</summary>
internal sealed class ReferenceServer : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("redis-");
    private readonly Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly Process process;
    private StreamReader? input;

    private ReferenceServer(string program) => process = Process.Start(
        new ProcessStartInfo(program, ["--port", "0", "--unixsocket", SocketPath, "--save", "", "--dir", folder.FullName])
        {
            RedirectStandardOutput = true,
            Environment = { ["LC_ALL"] = "C" },
        })!;

    public UnixDomainSocketEndPoint EndPoint => new(SocketPath);

    private string SocketPath => Path.Combine(folder.FullName, "socket");

    /// <summary>Skips the test if there is no such server.</summary>
    public static async Task<ReferenceServer> StartAsync()
    {
        var program = Environment.GetEnvironmentVariable("PATH")!.Split(Path.PathSeparator)
            .Select(path => Path.Combine(path, "redis-server"))
            .FirstOrDefault(path => File.Exists(path) && VersionOf(path).StartsWith("Redis server v=7.0.", StringComparison.Ordinal));
        Assert.SkipWhen(program is null, "This test needs redis-server 7.0 on the PATH.");
        var server = new ReferenceServer(program!);
        try
        {
            await server.ConnectAsync().WaitAsync(Patience.Limit);
            return server;
        }
        catch
        {
            server.Dispose();
            throw;
        }
    }

    /// <param name="request">One command in RESP.</param>
    public Reply Call(string request)
    {
        socket.Send(Encoding.Latin1.GetBytes(request));
        return Reply.Read(input!);
    }

    public void Dispose()
    {
        input?.Dispose();
        socket.Dispose();
        process.Kill();
        process.WaitForExit();
        process.Dispose();
        folder.Delete(recursive: true);
    }

    private static string VersionOf(string program)
    {
        using var process = Process.Start(new ProcessStartInfo(program, "--version") { RedirectStandardOutput = true })!;
        return process.StandardOutput.ReadToEnd();
    }

    private async Task ConnectAsync()
    {
        string line;
        do
        {
            line = await process.StandardOutput.ReadLineAsync() ?? throw new IOException("redis-server ended before it was ready.");
        }
        while (!line.Contains("ready to accept connections", StringComparison.OrdinalIgnoreCase));

        socket.Connect(EndPoint);
        socket.ReceiveTimeout = (int)Patience.Limit.TotalMilliseconds;
        input = new StreamReader(new NetworkStream(socket), Encoding.Latin1, detectEncodingFromByteOrderMarks: false, 1 << 16);
    }
}
