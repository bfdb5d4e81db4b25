using System.Buffers;
using System.Text;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.PubSub;

/// <summary>
/// A message or confirmation in RESP, without its first byte: that is '*' in RESP2 and '>' in RESP3, and the rest is the same in both.
/// </summary>
/// <param name="Head">The element count and the kind; for a pattern's message also the pattern.</param>
/// <param name="Body">The remaining elements.</param>
internal readonly record struct Push(byte[] Head, PushBody Body)
{
    // Room for the lengths and line ends of two elements.
    private const int FramingBytes = 2 * (RespNumber.MaxIntegerLength + 5);

    private static readonly byte[][] SubscribedHeads = [HeadOf("subscribe"), HeadOf("psubscribe"), HeadOf("ssubscribe")];
    private static readonly byte[][] UnsubscribedHeads = [HeadOf("unsubscribe"), HeadOf("punsubscribe"), HeadOf("sunsubscribe")];
    private static readonly byte[] ChannelHead = HeadOf("message");
    private static readonly byte[] ShardChannelHead = HeadOf("smessage");

    /// <summary>Bytes on the wire.</summary>
    public int Length => 1 + Head.Length + Body.Bytes.Length;

    public static byte[] MessageHead(TopicKind kind, ReadOnlySpan<byte> name)
    {
        if (kind != TopicKind.Pattern)
        {
            return kind == TopicKind.Channel ? ChannelHead : ShardChannelHead;
        }

        var pattern = new ArrayBufferWriter<byte>(name.Length + FramingBytes);
        new RespWriter(pattern, 2).Bulk(name);
        return [.. "4\r\n$8\r\npmessage\r\n"u8, .. pattern.WrittenSpan];
    }

    public static PushBody MessageBody(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> payload)
    {
        var bytes = new ArrayBufferWriter<byte>(channel.Length + payload.Length + FramingBytes);
        var writer = new RespWriter(bytes, 2);
        writer.Bulk(channel);
        writer.Bulk(payload);
        return new PushBody(bytes.WrittenMemory);
    }

    public static Push Subscribed(TopicKind kind, ReadOnlySpan<byte> name, int count) =>
        Confirmation(SubscribedHeads[(int)kind], name, count);

    public static Push Unsubscribed(TopicKind kind, ReadOnlySpan<byte> name, int count) =>
        Confirmation(UnsubscribedHeads[(int)kind], name, count);

    /// <summary>The answer to an unsubscribe command without arguments that found no subscription.</summary>
    public static Push NothingUnsubscribed(TopicKind kind, int count, int protocol)
    {
        var bytes = new ArrayBufferWriter<byte>(FramingBytes);
        var writer = new RespWriter(bytes, protocol);
        writer.Null();
        writer.Integer(count);
        return new Push(UnsubscribedHeads[(int)kind], new PushBody(bytes.WrittenMemory));
    }

    private static Push Confirmation(byte[] head, ReadOnlySpan<byte> name, int count)
    {
        var bytes = new ArrayBufferWriter<byte>(name.Length + FramingBytes);
        var writer = new RespWriter(bytes, 2);
        writer.Bulk(name);
        writer.Integer(count);
        return new Push(head, new PushBody(bytes.WrittenMemory));
    }

    private static byte[] HeadOf(string kind) => Encoding.ASCII.GetBytes($"3\r\n${kind.Length}\r\n{kind}\r\n");
}

/// <summary>The part of a push that all its receivers share, so that a message is stored once.</summary>
internal sealed class PushBody(ReadOnlyMemory<byte> bytes)
{
    public ReadOnlyMemory<byte> Bytes => bytes;

    /// <summary>Queues that hold it. Guarded by the broker's lock.</summary>
    public int References { get; set; }
}
