using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Mvc;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Hosting.Admin;

/// <summary>Serves random key names, from which the control plane learns whose data a segment holds.</summary>
internal static class KeySampleEndpoint
{
    private const int KeysPerSegment = 16;

    /// <summary>A segment within both limits is listed whole. The walk holds its lock, and also passes the pages of collections.</summary>
    private const int MaxListedKeys = 48, MaxListedRows = 4096;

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
        var named = (request.Keys ?? []).OfType<string>().Take(KeySampleRequest.MaxKeys).Select(Encoding.UTF8.GetBytes).ToList();
        foreach (var replica in view.Replicas.OfType<ShardReplica>().Where(replica => replica.ServingTerm != 0))
        {
            foreach (var segment in replica.Machine.Segments.Where(segment => wanted.Contains(segment.Id.Value)))
            {
                lock (replica.Gate(segment.Id))
                {
                    if (segment is { State: SegmentState.Owned, Table: { } table })
                    {
                        samples.Add(Sample(segment.Id.Value, table, named));
                    }
                }
            }
        }

        return AdminJson.Json<IReadOnlyList<KeySample>>(samples);
    }

    internal static KeySample Sample(int segment, SegmentTable table, IEnumerable<byte[]> named) => new(segment, Draw(table))
    {
        Weighed = [.. named.Where(key => table.TryGet(key, out _)).Select(key => Weigh(table, key))],
    };

    private static List<SampledKey> Draw(SegmentTable table)
    {
        var keys = new List<SampledKey>();
        if (table.Count <= MaxListedKeys && table.RowCount <= MaxListedRows)
        {
            table.ScanRange(0, ulong.MaxValue, (key, in _) =>
            {
                keys.Add(Weigh(table, key));
                return true;
            });
            return keys;
        }

        while (keys.Count < KeysPerSegment && table.TryRandomKey((ulong)RandomNumberGenerator.GetInt32(int.MaxValue), out var key))
        {
            keys.Add(Weigh(table, key));
        }

        return keys;
    }

    internal static SampledKey Weigh(SegmentTable table, ReadOnlySpan<byte> key)
    {
        var pages = table.TryGet(key, out var value) && CollectionValue.HasPages(value) ? CollectionValue.Read(value.Bytes).PageBytes : 0;
        return new SampledKey(KeyName.Of(key), key.Length + value.Bytes.Length + pages);
    }
}
