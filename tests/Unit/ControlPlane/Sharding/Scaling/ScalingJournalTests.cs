using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Scaling;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;
using ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

namespace ShardConsole.Unit.ControlPlane.Sharding.Scaling;

public sealed class ScalingJournalTests
{
    /// <summary>Written by the program before it had those fields.</summary>
    private const string Stored = """
        {"added":[{"name":"10.0.0.4:6379","node":"000000000000004d"}],"active":{"plan":"7c1e","step":"Removing",
        "since":"2026-01-01T00:00:00+00:00","servers":[{"name":"10.0.0.4:6379","node":"000000000000004d"}],"request":{"id":"7c1e",
        "count":1,"zones":[],"ticket":""},"members":[],"shards":[],"copies":[],"moves":null,"attempts":0,"failure":"No quota.",
        "startSeconds":"NaN"},"timings":[{"startSeconds":40,"fillSeconds":90,"bytes":1000000000}],"failure":{"plan":"7c1e",
        "reason":"No quota.","at":"2026-01-01T00:00:00+00:00"}}
        """;

    [Fact]
    public async Task A_record_without_the_kinds_of_failures_opens()
    {
        await using var loop = await ScalingLoop.StartAsync(new(DateTimeOffset.UnixEpoch.AddYears(56), 0, 3, _ => new double[64]));
        await using (var db = await loop.Plane.Get<IDbContextFactory<ControlPlaneDb>>().CreateDbContextAsync())
        {
            db.Add(new SettingRow { Name = "scaling", Value = Stored.ReplaceLineEndings("") });
            await db.SaveChangesAsync();
        }

        var record = loop.Plane.Create<ScalingJournal>().Record;

        Assert.True(record.Active is { Step: ResizeStep.Removing, Failure: "No quota.", FailureKind: FailureKind.Transient });
        Assert.Equal(("10.0.0.4:6379", null, 0), (record.Added[0].Name, record.FailedScaleOuts, record.Released.Count));
        Assert.Equal(1.25 * (40 + 90), record.LeadSeconds(new CopyVolume(1e9, 1e9), 600, 12e6, 32e6));
    }
}
