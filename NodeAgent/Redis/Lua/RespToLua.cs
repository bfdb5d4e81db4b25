using System.Buffers.Text;
using static ShardConsole.NodeAgent.Redis.Lua.LuaApi;

namespace ShardConsole.NodeAgent.Redis.Lua;

/// <summary>Converts a command's reply to a Lua value by Redis's rules. The reply is one of this node's, so it is well-formed.</summary>
internal ref struct RespToLua(LuaSandbox sandbox, nint thread, ReadOnlySpan<byte> reply)
{
    private const int ValuesPerCheck = 64;
    private const int CheckedBytes = 4096;

    private ReadOnlySpan<byte> rest = reply;
    private int values;

    /// <summary>Pushes the next value.</summary>
    public void PushValue()
    {
        if (++values % ValuesPerCheck == 0)
        {
            sandbox.CheckLimits();
        }

        if (lua_checkstack(thread, 8) == 0)
        {
            throw new LuaErrorException("stack overflow");
        }

        var type = (char)rest[0];
        var line = rest[1..rest.IndexOf("\r\n"u8)];
        rest = rest[(line.Length + 3)..];
        switch (type)
        {
            case ':':
                lua_pushnumber(thread, long.Parse(line));
                break;
            case '$' or '*' when line[0] == '-':
                lua_pushboolean(thread, 0);
                break;
            case '$':
                Push(thread, TakeBulk(line));
                break;
            case '*':
                PushArray(int.Parse(line));
                break;
            case '#':
                lua_pushboolean(thread, line[0] == 't' ? 1 : 0);
                break;
            case '_':
                lua_pushnil(thread);
                break;
            default:
                lua_createtable(thread, 0, 1);
                PushTagAndValue(type, line);
                lua_rawset(thread, -3);
                break;
        }
    }

    private void PushTagAndValue(char type, ReadOnlySpan<byte> line)
    {
        switch (type)
        {
            case '%' or '~':
                Push(thread, type == '%' ? "map"u8 : "set"u8);
                PushPairs(int.Parse(line), isMap: type == '%');
                break;
            case ',':
                Push(thread, "double"u8);
                lua_pushnumber(thread, Utf8Parser.TryParse(line, out double number, out _) ? number
                    : line.EndsWith("nan"u8) ? double.NaN : line[0] == '-' ? double.NegativeInfinity : double.PositiveInfinity);
                break;
            case '=':
                var text = TakeBulk(line);
                Push(thread, "verbatim_string"u8);
                lua_createtable(thread, 0, 2);
                SetField("format"u8, text[..3]);
                SetField("string"u8, text[4..]);
                break;
            default:
                Push(thread, type == '+' ? "ok"u8 : type == '-' ? "err"u8 : "big_number"u8);
                Push(thread, line);
                break;
        }
    }

    private void PushArray(int count)
    {
        lua_createtable(thread, Math.Min(count, ushort.MaxValue), 0);
        for (var i = 1; i <= count; i++)
        {
            PushValue();
            lua_rawseti(thread, -2, i);
        }
    }

    private void PushPairs(int count, bool isMap)
    {
        lua_createtable(thread, 0, 0);
        for (var i = 0; i < count; i++)
        {
            PushValue();
            if (lua_type(thread, -1) == LuaType.Nil)
            {
                throw new LuaErrorException("table index is nil");
            }

            if (isMap)
            {
                PushValue();
            }
            else
            {
                lua_pushboolean(thread, 1);
            }

            lua_rawset(thread, -3);
        }
    }

    private readonly void SetField(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        Push(thread, name);
        Push(thread, value);
        lua_rawset(thread, -3);
    }

    private ReadOnlySpan<byte> TakeBulk(ReadOnlySpan<byte> header)
    {
        var bytes = rest[..int.Parse(header)];
        rest = rest[(bytes.Length + 2)..];
        if (bytes.Length > CheckedBytes)
        {
            sandbox.CheckLimits();
        }

        return bytes;
    }
}
