using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Dump;

/// <summary>The options of RESTORE.</summary>
/// <param name="IdleSeconds">-1 if not given.</param>
/// <param name="Frequency">-1 if not given.</param>
internal record struct RestoreOptions(bool Replace, bool IsAbsolute, long IdleSeconds, long Frequency)
{
    /// <summary>Returns the error, or null.</summary>
    public static string? Parse(CommandArgs args, out RestoreOptions options)
    {
        options = new RestoreOptions(false, false, -1, -1);
        string? error = null;
        for (var i = 4; error is null && i < args.Count; i++)
        {
            if (args.Is(i, "REPLACE"u8))
            {
                options.Replace = true;
            }
            else if (args.Is(i, "ABSTTL"u8))
            {
                options.IsAbsolute = true;
            }
            else if (args.Is(i, "IDLETIME"u8) && i + 1 < args.Count && options.Frequency < 0)
            {
                error = ParseNumber(args[++i], long.MaxValue, "ERR Invalid IDLETIME value, must be >= 0", out var seconds);
                options.IdleSeconds = seconds;
            }
            else if (args.Is(i, "FREQ"u8) && i + 1 < args.Count && options.IdleSeconds < 0)
            {
                error = ParseNumber(args[++i], byte.MaxValue, "ERR Invalid FREQ value, must be >= 0 and <= 255", out var frequency);
                options.Frequency = frequency;
            }
            else
            {
                error = Errors.Syntax;
            }
        }

        return error;
    }

    /// <summary>Reads the TTL argument. Returns the error, or null.</summary>
    /// <param name="expiresAtMs">Unix milliseconds; 0 if the key does not expire.</param>
    public readonly string? ParseExpiry(ReadOnlySpan<byte> text, long nowMs, out long expiresAtMs)
    {
        var error = ParseNumber(text, long.MaxValue, "ERR Invalid TTL value, must be >= 0", out expiresAtMs);
        expiresAtMs += expiresAtMs > 0 && !IsAbsolute ? nowMs : 0;
        return error ?? (expiresAtMs < 0 ? Errors.InvalidExpire("restore") : null);
    }

    private static string? ParseNumber(ReadOnlySpan<byte> text, long most, string outOfRange, out long number) =>
        !RespNumber.TryParseInteger(text, out number) ? Errors.NotInteger : number < 0 || number > most ? outOfRange : null;
}
