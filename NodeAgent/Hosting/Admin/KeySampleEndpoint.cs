using System.Security.Cryptography;
using Microsoft.AspNetCore.Mvc;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Hosting.Admin;

/// <summary>Serves random key names, from which the control plane learns whose data a segment holds.</summary>
internal static class KeySampleEndpoint
{
    private const int KeysPerSegment = 16;

    public static async Task<IResult> SampleAsync(HttpContext context, [FromServices] INodeView view)
    {
        var (request, refusal) = await AdminJson.ReadAsync<KeySampleRequest>(context.Request);
        if (request is null)
        {
            return refusal!;
        }

        // A read may complete on a socket thread, which must not wait for a segment's lock.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var (wanted, samples) = (request.Segments.Take(KeySampleRequest.MaxSegments).ToHashSet(), new List<KeySample>());
        foreach (var replica in view.Replicas.OfType<ShardReplica>().Where(replica => replica.ServingTerm != 0))
        {
            foreach (var segment in replica.Machine.Segments.Where(segment => wanted.Contains(segment.Id.Value)))
            {
                lock (replica.Gate(segment.Id))
                {
                    if (segment is { State: SegmentState.Owned, Table: { } table })
                    {
                        samples.Add(new KeySample(segment.Id.Value, Draw(table)));
                    }
                }
            }
        }

        return AdminJson.Json<IReadOnlyList<KeySample>>(samples);
    }

    private static List<SampledKey> Draw(SegmentTable table)
    {
        var keys = new List<SampledKey>();
        while (keys.Count < KeysPerSegment && table.TryRandomKey((ulong)RandomNumberGenerator.GetInt32(int.MaxValue), out var key))
        {
            keys.Add(new SampledKey(KeyName.Of(key), key.Length + (table.TryGet(key, out var value) ? value.Bytes.Length : 0)));
        }

        return keys;
    }
}
