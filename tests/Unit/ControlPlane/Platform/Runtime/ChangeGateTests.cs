using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.Unit.ControlPlane.Platform.Runtime;

public sealed class ChangeGateTests
{
    [Fact]
    public void It_opens_for_new_inputs_and_after_the_longest_wait()
    {
        var time = new FakeTimeProvider();
        var gate = new ChangeGate(time);
        bool OpensAfter(double shareOfWait, int version)
        {
            time.Advance(shareOfWait * ChangeGate.MaxWait);
            return gate.Opens((version, "map"));
        }

        Assert.Equal(
            [true, false, true, false, true, false],
            [OpensAfter(0, 1), OpensAfter(0.6, 1), OpensAfter(0, 2), OpensAfter(0.6, 2), OpensAfter(0.6, 2), OpensAfter(0.6, 2)]);
    }
}
