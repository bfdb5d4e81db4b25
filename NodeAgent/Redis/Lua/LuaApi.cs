using System.Runtime.InteropServices;

namespace ShardConsole.NodeAgent.Redis.Lua;

/// <summary>The type tags of Lua's C API.</summary>
internal enum LuaType
{
    None = -1,
    Nil,
    Boolean,
    LightUserdata,
    Number,
    String,
    Table,
}

/// <summary>
/// The part of Lua 5.4's C API that the sandbox uses; the KeraLua package supplies the library. Lua raises errors by longjmp, which must
/// never cross a managed frame. So only functions that run no metamethod are listed, and <see cref="LuaHeap"/> refuses them no memory.
/// </summary>
internal static unsafe partial class LuaApi
{
    public const int Registry = -1_001_000;

    private const int CountMask = 1 << 3;
    private const string Library = "lua54";

    /// <summary>The bytes of a string, valid while it is on the stack.</summary>
    public static ReadOnlySpan<byte> Bytes(nint state, int index)
    {
        var start = lua_tolstring(state, index, out var length);
        return new ReadOnlySpan<byte>(start, (int)length);
    }

    public static double Number(nint state, int index) => lua_tonumberx(state, index, null);

    public static void Push(nint state, ReadOnlySpan<byte> bytes) => lua_pushlstring(state, bytes, (nuint)bytes.Length);

    /// <summary>Changes how many instructions run between two calls of the hook. Lua allows this at any moment.</summary>
    public static void SetHookInterval(nint state, int instructions) => lua_sethook(state, lua_gethook(state), CountMask, instructions);

    public static void Pop(nint state, int count = 1) => lua_settop(state, -count - 1);

    /// <summary>Pushes a field of the table at an absolute index.</summary>
    public static LuaType PushField(nint state, int table, ReadOnlySpan<byte> name)
    {
        Push(state, name);
        return lua_rawget(state, table);
    }

    [LibraryImport(Library)]
    public static partial nint lua_newstate(delegate* unmanaged<LuaHeap*, void*, nuint, nuint, void*> allocate, LuaHeap* heap);

    [LibraryImport(Library)]
    public static partial void lua_close(nint state);

    [LibraryImport(Library)]
    public static partial int luaopen_base(nint state);

    [LibraryImport(Library)]
    public static partial int luaopen_coroutine(nint state);

    [LibraryImport(Library)]
    public static partial int luaopen_debug(nint state);

    [LibraryImport(Library)]
    public static partial int luaopen_math(nint state);

    [LibraryImport(Library)]
    public static partial int luaopen_string(nint state);

    [LibraryImport(Library)]
    public static partial int luaopen_table(nint state);

    [LibraryImport(Library)]
    public static partial int luaopen_utf8(nint state);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial void lua_setglobal(nint state, string name);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int luaL_loadbufferx(nint state, ReadOnlySpan<byte> source, nuint length, string name, string mode);

    [LibraryImport(Library)]
    public static partial int lua_pcallk(nint state, int arguments, int results, int handler, nint context, nint continuation);

    [LibraryImport(Library)]
    public static partial int lua_gettop(nint state);

    [LibraryImport(Library)]
    public static partial void lua_settop(nint state, int index);

    [LibraryImport(Library)]
    public static partial int lua_checkstack(nint state, int slots);

    [LibraryImport(Library)]
    public static partial LuaType lua_type(nint state, int index);

    [LibraryImport(Library)]
    public static partial int lua_toboolean(nint state, int index);

    [LibraryImport(Library)]
    public static partial void lua_pushnil(nint state);

    [LibraryImport(Library)]
    public static partial void lua_pushboolean(nint state, int value);

    [LibraryImport(Library)]
    public static partial void lua_pushnumber(nint state, double value);

    [LibraryImport(Library)]
    public static partial void lua_pushlightuserdata(nint state, nint value);

    [LibraryImport(Library)]
    public static partial void lua_pushvalue(nint state, int index);

    [LibraryImport(Library)]
    public static partial void lua_pushcclosure(nint state, delegate* unmanaged<nint, int> function, int upvalues);

    [LibraryImport(Library)]
    public static partial void lua_createtable(nint state, int elements, int fields);

    [LibraryImport(Library)]
    public static partial LuaType lua_rawget(nint state, int table);

    [LibraryImport(Library)]
    public static partial LuaType lua_rawgeti(nint state, int table, long index);

    [LibraryImport(Library)]
    public static partial void lua_rawset(nint state, int table);

    [LibraryImport(Library)]
    public static partial void lua_rawseti(nint state, int table, long index);

    [LibraryImport(Library)]
    public static partial int lua_next(nint state, int table);

    [LibraryImport(Library)]
    public static partial void lua_toclose(nint state, int index);

    [LibraryImport(Library)]
    private static partial nint lua_gethook(nint state);

    [LibraryImport(Library)]
    private static partial void lua_sethook(nint state, nint hook, int mask, int count);

    [LibraryImport(Library)]
    private static partial byte* lua_tolstring(nint state, int index, out nuint length);

    [LibraryImport(Library)]
    private static partial double lua_tonumberx(nint state, int index, int* isNumber);

    [LibraryImport(Library)]
    private static partial nint lua_pushlstring(nint state, ReadOnlySpan<byte> bytes, nuint length);
}
