using ShardConsole.ControlPlane.Api;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Api;

public sealed class CallerTests
{
    [Fact]
    public async Task A_caller_that_asks_too_often_is_told_when_to_come_back()
    {
        await using var server = new ApiServer { Options = new ApiOptions { RequestBurst = 1, RequestsPerSecond = 1 } };
        await server.InitializeAsync();
        Answer answer;
        do
        {
            answer = await server.SendAsync("GET", "/api/v1/halt");
        }
        while (answer.Status == 200);

        Assert.Equal((429, "rate"), (answer.Status, answer.Code));
        Assert.Equal("1", answer.Header("Retry-After"));
        Assert.Equal(200, (await server.SendAsync("GET", "/api/v1/halt", Roles.Viewer)).Status);

        using var patience = new CancellationTokenSource(Patience.Limit);
        while (answer.Status == 429 && !patience.IsCancellationRequested)
        {
            answer = await server.SendAsync("GET", "/api/v1/halt");
        }

        Assert.Equal(200, answer.Status);
    }
}
