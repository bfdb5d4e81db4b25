namespace ShardConsole.NodeAgent.Redis.Lua;

/// <summary>A part of the subject. Two negative lengths have special meanings.</summary>
internal readonly record struct LuaCapture(int Start, int Length)
{
    public const int Open = -1;

    /// <summary>"()" captures only its position.</summary>
    public const int Position = -2;
}

/// <summary>
/// Matches Lua 5.1 patterns (reference manual, section 5.4.1). Lua's own matcher cannot be interrupted, and backtracking lets a short
/// pattern run for years; this one checks the script's limits as it works.
/// </summary>
internal ref struct LuaPattern(ReadOnlySpan<byte> subject, ReadOnlySpan<byte> pattern, Span<LuaCapture> captures, IScriptHost host)
{
    public const int MaxCaptures = 32;

    private const int NoMatch = -1;
    private const int MaxDepth = 1000;
    private const int StepsPerCheck = 1 << 16;

    private readonly ReadOnlySpan<byte> subject = subject;
    private readonly ReadOnlySpan<byte> pattern = pattern;
    private readonly Span<LuaCapture> captures = captures;
    private int captured;
    private long steps;

    public readonly ReadOnlySpan<LuaCapture> Captures => captures[..captured];

    /// <summary>Finds the first match at or after an offset.</summary>
    /// <exception cref="LuaErrorException">The pattern is malformed.</exception>
    public bool TryFind(int from, bool plain, out int start, out int end)
    {
        var isAnchored = !plain && pattern is [(byte)'^', ..];
        for (start = from; start <= (isAnchored ? from : subject.Length); start++)
        {
            end = plain ? MatchLiteral(start, pattern) : Match(start, isAnchored ? 1 : 0, depth: 0);
            if (end == NoMatch)
            {
                continue;
            }

            foreach (var capture in Captures)
            {
                if (capture.Length == LuaCapture.Open)
                {
                    throw new LuaErrorException("unfinished capture");
                }
            }

            return true;
        }

        end = NoMatch;
        return false;
    }

    private static bool IsInClass(char c, char name)
    {
        bool? isIn = char.ToLowerInvariant(name) switch
        {
            'a' => char.IsAsciiLetter(c),
            'c' => c is < ' ' or '\x7f',
            'd' => char.IsAsciiDigit(c),
            'l' => char.IsAsciiLetterLower(c),
            'p' => c is > ' ' and < '\x7f' && !char.IsAsciiLetterOrDigit(c),
            's' => c is ' ' or (>= '\t' and <= '\r'),
            'u' => char.IsAsciiLetterUpper(c),
            'w' => char.IsAsciiLetterOrDigit(c),
            'x' => char.IsAsciiHexDigit(c),
            'z' => c == 0,
            _ => null,
        };
        return isIn is null ? c == name : isIn != char.IsAsciiLetterUpper(name);
    }

    /// <summary>Matches the pattern from <paramref name="p"/> on at <paramref name="s"/>. Returns where the match ends.</summary>
    private int Match(int s, int p, int depth)
    {
        if (depth > MaxDepth)
        {
            throw new LuaErrorException("pattern too complex");
        }

        while (p < pattern.Length && s != NoMatch)
        {
            Spend(1);
            switch (PatternAt(p), PatternAt(p + 1))
            {
                case ('(', ')'):
                    return OpenCapture(s, p + 2, LuaCapture.Position, depth);
                case ('(', _):
                    return OpenCapture(s, p + 1, LuaCapture.Open, depth);
                case (')', _):
                    return CloseCapture(s, p + 1, depth);
                case ('$', _) when p + 1 == pattern.Length:
                    return s == subject.Length ? s : NoMatch;
                case ('%', 'b'):
                    (s, p) = (MatchBalanced(s, p + 2), p + 4);
                    continue;
                case ('%', 'f'):
                    (s, p) = MatchFrontier(s, p + 2);
                    continue;
                case ('%', >= '0' and <= '9' and var digit):
                    (s, p) = (MatchCaptured(s, digit - '1'), p + 2);
                    continue;
            }

            var item = pattern[p..EndOfItem(p)];
            p += item.Length;
            if (PatternAt(p) is '?' or '*' or '+' or '-')
            {
                return Repeat(s, item, p, depth);
            }

            s = Accepts(item, s) ? s + 1 : NoMatch;
        }

        return s;
    }

    private int Repeat(int s, ReadOnlySpan<byte> item, int quantifier, int depth)
    {
        var kind = PatternAt(quantifier);
        var count = 0;
        while (kind != '-' && (kind != '?' || count == 0) && Accepts(item, s + count))
        {
            count++;
        }

        for (; count >= (kind == '+' ? 1 : 0); count += kind == '-' ? 1 : -1)
        {
            var end = Match(s + count, quantifier + 1, depth + 1);
            if (end != NoMatch || (kind == '-' && !Accepts(item, s + count)))
            {
                return end;
            }
        }

        return NoMatch;
    }

    private int OpenCapture(int s, int p, int length, int depth)
    {
        if (captured == MaxCaptures)
        {
            throw new LuaErrorException("too many captures");
        }

        captures[captured++] = new LuaCapture(s, length);
        var end = Match(s, p, depth + 1);
        captured -= end == NoMatch ? 1 : 0;
        return end;
    }

    private int CloseCapture(int s, int p, int depth)
    {
        var last = captured - 1;
        while (last >= 0 && captures[last].Length != LuaCapture.Open)
        {
            last--;
        }

        var open = last >= 0 ? captures[last] : throw new LuaErrorException("invalid pattern capture");
        captures[last] = open with { Length = s - open.Start };
        var end = Match(s, p, depth + 1);
        captures[last] = end == NoMatch ? open : captures[last];
        return end;
    }

    private int MatchCaptured(int s, int number)
    {
        if (number < 0 || number >= captured || captures[number].Length == LuaCapture.Open)
        {
            throw new LuaErrorException("invalid capture index");
        }

        var (start, length) = captures[number];
        return length < 0 ? NoMatch : MatchLiteral(s, subject.Slice(start, length));
    }

    private int MatchLiteral(int s, ReadOnlySpan<byte> literal)
    {
        var common = subject[s..].CommonPrefixLength(literal);
        Spend(1 + common);
        return common == literal.Length ? s + common : NoMatch;
    }

    private int MatchBalanced(int s, int p)
    {
        if (p + 1 >= pattern.Length)
        {
            throw new LuaErrorException("unbalanced pattern");
        }

        if (s == subject.Length || subject[s] != pattern[p])
        {
            return NoMatch;
        }

        for (var open = 1; ++s < subject.Length; Spend(1))
        {
            open += subject[s] == pattern[p + 1] ? -1 : subject[s] == pattern[p] ? 1 : 0;
            if (open == 0)
            {
                return s + 1;
            }
        }

        return NoMatch;
    }

    private (int S, int P) MatchFrontier(int s, int p)
    {
        var set = PatternAt(p) == '[' ? pattern[p..EndOfItem(p)] : throw new LuaErrorException("missing '[' after '%f' in pattern");
        var isFrontier = !IsInSet(set, s > 0 ? subject[s - 1] : default) && IsInSet(set, s < subject.Length ? subject[s] : default);
        return (isFrontier ? s : NoMatch, p + set.Length);
    }

    /// <summary>The end of the character, class or set that begins at <paramref name="p"/>.</summary>
    private int EndOfItem(int p)
    {
        if (pattern[p] == '%')
        {
            return p + 1 < pattern.Length ? p + 2 : throw new LuaErrorException("malformed pattern (ends with '%')");
        }

        if (pattern[p] != '[')
        {
            return p + 1;
        }

        // The first member of a set may be its closing bracket.
        var first = p + (PatternAt(p + 1) == '^' ? 2 : 1);
        for (var at = first; at < pattern.Length; at += pattern[at] == '%' ? 2 : 1)
        {
            if (pattern[at] == ']' && at > first)
            {
                Spend(at - p);
                return at + 1;
            }
        }

        throw new LuaErrorException("malformed pattern (missing ']')");
    }

    private bool Accepts(ReadOnlySpan<byte> item, int s)
    {
        Spend(item.Length);
        return s < subject.Length && (char)item[0] switch
        {
            '.' => true,
            '%' => IsInClass((char)subject[s], (char)item[1]),
            '[' => IsInSet(item, subject[s]),
            _ => item[0] == subject[s],
        };
    }

    private static bool IsInSet(ReadOnlySpan<byte> set, byte c)
    {
        var isNegated = set[1] == '^';
        for (var rest = set[(isNegated ? 2 : 1)..^1]; !rest.IsEmpty;)
        {
            var (isIn, length) = rest switch
            {
                [(byte)'%', var name, ..] => (IsInClass((char)c, (char)name), 2),
                [var low, (byte)'-', var high, ..] => (low <= c && c <= high, 3),
                _ => (rest[0] == c, 1),
            };
            if (isIn)
            {
                return !isNegated;
            }

            rest = rest[length..];
        }

        return isNegated;
    }

    private readonly char PatternAt(int p) => p < pattern.Length ? (char)pattern[p] : '\0';

    private void Spend(int count)
    {
        steps += count;
        if (steps >= StepsPerCheck)
        {
            steps = 0;
            host.CheckLimits();
        }
    }
}
