using System.Net;
using System.Net.Sockets;

namespace ShardConsole.NodeAgent.Membership;

/// <summary>
/// Addresses of named hosts, as datagrams need them: at once or not at all. A name is looked up in the background, and again now and then: a node that was started on another machine
/// keeps its name. Asked by one thread.
/// </summary>
/// <param name="lookUp">Asks for the addresses of a name.</param>
/// <param name="preferred">Which kind is taken where a name has both.</param>
internal sealed class HostAddresses(Func<string, Task<IPAddress[]>> lookUp, AddressFamily preferred, TimeProvider time)
{
    /// <summary>Time after which a known name is looked up again.</summary>
    public static readonly TimeSpan Fresh = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Host> hosts = [];

    /// <summary>The address that is known of a host now; null while none is.</summary>
    public IPAddress? Of(string name)
    {
        if (!hosts.TryGetValue(name, out var host))
        {
            hosts[name] = host = new Host();
        }

        if (host.Asking.IsCompleted && (host.AskedAt == 0 || time.GetElapsedTime(host.AskedAt) >= (host.Address is null || host.IsExpired ? Retry : Fresh)))
        {
            (host.AskedAt, host.IsExpired) = (time.GetTimestamp(), false);
            host.Asking = AskAsync(name, host);
        }

        return host.Address;
    }

    /// <summary>Has a name resolved again soon. Its cached address is used until then.</summary>
    public void Expire(string name)
    {
        if (hosts.TryGetValue(name, out var host))
        {
            host.IsExpired = true;
        }
    }

    private async Task AskAsync(string name, Host host)
    {
        try
        {
            var found = await lookUp(name);
            host.Address = found.FirstOrDefault(a => a.AddressFamily == preferred) ?? found.FirstOrDefault() ?? host.Address;
        }
        catch (SocketException)
        {
            // Nobody knows the name now: what was known of it stays, and it is looked up again.
        }
    }

    private sealed class Host
    {
        private volatile IPAddress? address;

        public IPAddress? Address
        {
            get => address;
            set => address = value;
        }

        public long AskedAt { get; set; }

        public bool IsExpired { get; set; }

        public Task Asking { get; set; } = Task.CompletedTask;
    }
}
