using System.Text;
using ShardConsole.NodeAgent.Redis.Resp;
using static ShardConsole.NodeAgent.Redis.Lua.LuaApi;

namespace ShardConsole.NodeAgent.Redis.Lua;

/// <summary>Converts a script's result to a reply by Redis's rules. Metatables are ignored.</summary>
internal readonly ref struct LuaToResp(LuaSandbox sandbox, nint state, RespWriter reply)
{
    private const int MaxDepth = 1000;

    private readonly RespWriter reply = reply;

    /// <summary>Writes the top value and pops it.</summary>
    public void Write(int depth = 0)
    {
        var top = lua_gettop(state);
        switch (lua_type(state, top))
        {
            case LuaType.String:
                reply.Bulk(Bytes(state, top));
                break;
            case LuaType.Number:
                // Out of range, a C cast gives the lowest integer on x86-64.
                var number = Number(state, top);
                reply.Integer(Math.Abs(number) < -(double)long.MinValue ? (long)number : long.MinValue);
                break;
            case LuaType.Boolean when sandbox.Protocol == 3:
                reply.Boolean(lua_toboolean(state, top) != 0);
                break;
            case LuaType.Boolean when lua_toboolean(state, top) != 0:
                reply.Integer(1);
                break;
            case LuaType.Table when depth == MaxDepth || lua_checkstack(state, 16) == 0:
                reply.Error("ERR reached lua stack limit");
                break;
            case LuaType.Table:
                // Tables that refer to each other can make a reply of any size.
                sandbox.CheckLimits();
                WriteTable(top, depth + 1);
                break;
            default:
                reply.Null();
                break;
        }

        lua_settop(state, top - 1);
    }

    private void WriteTable(int table, int depth)
    {
        if (PushField(state, table, "err"u8) == LuaType.String)
        {
            reply.Error(Line());
        }
        else if (PushField(state, table, "ok"u8) == LuaType.String)
        {
            reply.Simple(Line());
        }
        else if (PushField(state, table, "double"u8) == LuaType.Number)
        {
            WriteText(',', LuaCallbacks.Format(Number(state, -1)));
        }
        else if (PushField(state, table, "big_number"u8) == LuaType.String)
        {
            WriteText('(', Line());
        }
        else if (PushField(state, table, "verbatim_string"u8) == LuaType.Table && TryWriteVerbatim(lua_gettop(state)))
        {
            return;
        }
        else if (PushField(state, table, "map"u8) == LuaType.Table)
        {
            WritePairs(lua_gettop(state), isMap: true, depth);
        }
        else if (PushField(state, table, "set"u8) == LuaType.Table)
        {
            WritePairs(lua_gettop(state), isMap: false, depth);
        }
        else
        {
            WriteArray(table, depth);
        }
    }

    private string Line() => Encoding.Latin1.GetString(Bytes(state, -1)).Replace('\r', ' ').Replace('\n', ' ');

    private void WriteText(char resp3Type, string text)
    {
        if (reply.Protocol == 3)
        {
            reply.Raw(Encoding.Latin1.GetBytes($"{resp3Type}{text}\r\n"));
        }
        else
        {
            reply.Bulk(Encoding.Latin1.GetBytes(text));
        }
    }

    private bool TryWriteVerbatim(int table)
    {
        if (PushField(state, table, "format"u8) != LuaType.String || PushField(state, table, "string"u8) != LuaType.String)
        {
            return false;
        }

        var text = Bytes(state, -1);
        if (reply.Protocol < 3)
        {
            reply.Bulk(text);
            return true;
        }

        var format = Encoding.Latin1.GetString(Bytes(state, -2)).PadRight(3)[..3];
        reply.Raw(Encoding.Latin1.GetBytes($"={text.Length + 4}\r\n{format}:"));
        reply.Raw(text);
        reply.Raw("\r\n"u8);
        return true;
    }

    private void WritePairs(int table, bool isMap, int depth)
    {
        var count = 0;
        for (lua_pushnil(state); lua_next(state, table) != 0; Pop(state))
        {
            count++;
        }

        if (isMap)
        {
            reply.Map(count);
        }
        else
        {
            reply.Set(count);
        }

        lua_pushnil(state);
        while (lua_next(state, table) != 0)
        {
            lua_pushvalue(state, -2);
            Write(depth);
            if (isMap)
            {
                Write(depth);
            }
            else
            {
                Pop(state);
            }
        }
    }

    private void WriteArray(int table, int depth)
    {
        var count = 0;
        for (; lua_rawgeti(state, table, count + 1) != LuaType.Nil; Pop(state))
        {
            count++;
        }

        reply.Array(count);
        for (var i = 1; i <= count; i++)
        {
            _ = lua_rawgeti(state, table, i);
            Write(depth);
        }
    }
}
