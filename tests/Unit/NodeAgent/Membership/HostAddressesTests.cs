using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.NodeAgent.Membership;

namespace ShardConsole.Unit.NodeAgent.Membership;

public sealed class HostAddressesTests
{
    private readonly FakeTimeProvider time = new();
    private readonly HostAddresses addresses;
    private int asked;
    private string? answer;

    public HostAddressesTests() => addresses = new HostAddresses(
        _ =>
        {
            asked++;
            return answer is null ? Task.FromException<IPAddress[]>(new SocketException()) : Task.FromResult<IPAddress[]>([IPAddress.IPv6Loopback, IPAddress.Parse(answer)]);
        },
        AddressFamily.InterNetwork, time);

    [Fact]
    public void A_name_that_leads_elsewhere_now_is_followed()
    {
        answer = "10.0.0.1";
        Assert.Equal(IPAddress.Parse("10.0.0.1"), addresses.Of("a"));

        answer = "10.0.0.2";
        Assert.Equal(IPAddress.Parse("10.0.0.1"), addresses.Of("a"));
        time.Advance(HostAddresses.Fresh);
        Assert.Equal(IPAddress.Parse("10.0.0.2"), addresses.Of("a"));
        Assert.Equal(2, asked);
    }

    [Fact]
    public void The_name_of_a_member_that_fell_silent_is_resolved_again_after_a_second()
    {
        answer = "10.0.0.1";
        Assert.NotNull(addresses.Of("a"));

        answer = "10.0.0.2";
        addresses.Expire("a");
        time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(IPAddress.Parse("10.0.0.2"), addresses.Of("a"));
    }

    [Fact]
    public void What_was_known_stays_while_nobody_knows_the_name()
    {
        Assert.Null(addresses.Of("a"));
        Assert.Null(addresses.Of("a"));
        Assert.Equal(1, asked);

        answer = "10.0.0.1";
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.NotNull(addresses.Of("a"));

        answer = null;
        time.Advance(HostAddresses.Fresh);
        Assert.Equal(IPAddress.Parse("10.0.0.1"), addresses.Of("a"));
        Assert.Equal(3, asked);
    }
}
