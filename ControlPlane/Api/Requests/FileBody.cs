using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;
using ShardConsole.ControlPlane.Api.Answers;

namespace ShardConsole.ControlPlane.Api.Requests;

/// <summary>The file that a request brings: one of a multipart form, or its whole body. It is read as a stream and held nowhere.</summary>
/// <param name="Name">As the form says it; null where the file is the whole body.</param>
/// <param name="Field">What a refusal of the file names.</param>
internal sealed record FileBody(string? Name, Stream Content, string Field)
{
    private const int MaxBoundary = 128;
    private static readonly object Mark = new();

    /// <summary>What tells the file of a request from others: a hash of its name and content, taken while it was read. Empty where it was not read to its end, null where nobody asked for one.</summary>
    public static string? MarkOf(HttpContext http) => http.Items[Mark] as string;

    /// <summary>Hands the request's file over, and answers what <paramref name="take"/> does. How large it may be is for that to say.</summary>
    public static async Task<IResult> ReadAsync(HttpContext http, Func<FileBody, Task<IResult>> take, CancellationToken cancellation)
    {
        http.Items[Mark] = "";
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
        {
            limit.MaxRequestBodySize = null;
        }

        if (!MediaTypeHeaderValue.TryParse(http.Request.ContentType, out var type) || !type.MediaType.Equals("multipart/form-data", StringComparison.OrdinalIgnoreCase))
        {
            return await MarkedAsync(http, new FileBody(null, http.Request.Body, "fileName"), take);
        }

        var boundary = HeaderUtilities.RemoveQuotes(type.Boundary).Value;
        if (string.IsNullOrEmpty(boundary) || boundary.Length > MaxBoundary)
        {
            return Refusals.Invalid("file", "The multipart form has no boundary.");
        }

        try
        {
            var reader = new MultipartReader(boundary, http.Request.Body);
            while (await reader.ReadNextSectionAsync(cancellation) is { } section)
            {
                if (section.AsFileSection() is { FileStream: { } file } found)
                {
                    return await MarkedAsync(http, new FileBody(found.FileName, file, "file"), take);
                }
            }
        }
        // What derives from IOException tells of a connection that was lost: that is no fault of the form, and the next try may bring all of it.
        catch (Exception e) when (e.GetType() == typeof(IOException) || e is InvalidDataException)
        {
            return Refusals.Invalid("file", $"The multipart form cannot be read: {e.Message}");
        }

        return Refusals.Invalid("file", "The multipart form contains no file.");
    }

    private static async Task<IResult> MarkedAsync(HttpContext http, FileBody file, Func<FileBody, Task<IResult>> take)
    {
        using var hash = SHA256.Create();
        await using var content = new CryptoStream(file.Content, hash, CryptoStreamMode.Read, leaveOpen: true);
        try
        {
            return await take(file with { Content = content });
        }
        finally
        {
            // Also after a failure: a file that arrived whole may have been applied.
            if (content.HasFlushedFinalBlock)
            {
                http.Items[Mark] = Convert.ToHexString(SHA256.HashData([.. hash.Hash!, .. Encoding.UTF8.GetBytes(file.Name ?? "")]));
            }
        }
    }
}
