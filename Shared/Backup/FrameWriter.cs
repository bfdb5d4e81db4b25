using System.Buffers.Binary;
using System.Text;
using System.Text.Json;

namespace ShardConsole.Shared.Backup;

/// <summary>Writes <see cref="BackupFormat"/>. A receiver that accepts nothing for a minute cancels the write.</summary>
public sealed class FrameWriter(Stream output)
{
    private static readonly TimeSpan StallLimit = TimeSpan.FromMinutes(1);

    private readonly byte[] checksum = new byte[BackupFormat.ChecksumBytes];
    private bool started;

    public Task WriteJsonAsync<T>(FrameKind kind, T value, CancellationToken cancellation) =>
        WriteAsync(kind, JsonSerializer.SerializeToUtf8Bytes(value, typeof(T), BackupJson.Default), cancellation);

    public Task WriteFailureAsync(string reason, CancellationToken cancellation) =>
        WriteAsync(FrameKind.Failure, Encoding.UTF8.GetBytes(reason), cancellation);

    public async Task WriteAsync(FrameKind kind, ReadOnlyMemory<byte> payload, CancellationToken cancellation)
    {
        if (!started)
        {
            started = true;
            var preamble = new byte[BackupFormat.PreambleBytes];
            BackupFormat.Magic.CopyTo(preamble);
            BinaryPrimitives.WriteUInt32LittleEndian(preamble.AsSpan(BackupFormat.Magic.Length), BackupFormat.Version);
            await SendAsync(preamble, cancellation);
        }

        var header = new byte[BackupFormat.FrameHeaderBytes];
        header[0] = (byte)kind;
        BinaryPrimitives.WriteInt32LittleEndian(header.AsSpan(1), payload.Length);
        BinaryPrimitives.WriteInt32LittleEndian(header.AsSpan(5), ~payload.Length);
        BackupFormat.Chain(checksum, header, payload.Span);
        await SendAsync(header, cancellation);
        await SendAsync(payload, cancellation);
        await SendAsync(checksum, cancellation);
    }

    private async Task SendAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellation)
    {
        using var stall = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        for (var sent = 0; sent < bytes.Length; sent += BackupFormat.TargetFrameBytes)
        {
            stall.CancelAfter(StallLimit);
            await output.WriteAsync(bytes.Slice(sent, Math.Min(BackupFormat.TargetFrameBytes, bytes.Length - sent)), stall.Token);
        }
    }
}
