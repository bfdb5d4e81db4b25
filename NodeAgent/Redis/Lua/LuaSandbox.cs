using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using System.Text;
using ShardConsole.NodeAgent.Redis.Resp;
using static ShardConsole.NodeAgent.Redis.Lua.LuaApi;

namespace ShardConsole.NodeAgent.Redis.Lua;

/// <summary>
/// One Lua state that compiles and runs scripts, one at a time. The io, os and package libraries are never opened, and scripts see only
/// the read-only environment that Library/sandbox.lua builds. Not thread-safe.
/// </summary>
internal sealed unsafe class LuaSandbox : IDisposable
{
    // Stack positions of the two functions that sandbox.lua returns.
    private const int Define = 1;
    private const int Execute = 2;

    private const long MaxIdleBytes = 16 << 20;

    private static readonly string[] Modules =
        ["core", "strings", "tables", "numbers", "bit", "struct", "cjson", "cmsgpack", "redis", "functions"];

    [ThreadStatic]
    private static LuaSandbox? running;

    private readonly LuaHeap* heap = (LuaHeap*)NativeMemory.AllocZeroed((nuint)sizeof(LuaHeap));
    private readonly Dictionary<string, LuaFunction[]> defined = [];
    private nint state;
    private ExceptionDispatchInfo? stoppedBy;

    /// <param name="maxBytes">The memory limit of a script, including garbage that has not been collected yet.</param>
    public LuaSandbox(long maxBytes) => heap->MaxBytes = maxBytes;

    public IScriptHost Host { get; private set; } = null!;

    /// <summary>The RESP version of the replies that the running script gets.</summary>
    public int Protocol { get; set; }

    public long UsedBytes => heap->UsedBytes;

    /// <summary>Runs a function that Lua has called. An exception that is no Lua error stops the script.</summary>
    public static int Callback(nint thread, delegate*<LuaSandbox, nint, int> body)
    {
        var sandbox = running!;
        sandbox.heap->MayRefuse = false;
        try
        {
            sandbox.CheckLimits();
            return body(sandbox, thread);
        }
        catch (Exception e)
        {
            sandbox.stoppedBy ??= e is LuaErrorException ? null : ExceptionDispatchInfo.Capture(e);
            lua_settop(thread, 0);
            Push(thread, Encoding.Latin1.GetBytes(e.Message));
            return Raise(thread);
        }
        finally
        {
            sandbox.heap->MayRefuse = true;
        }
    }

    /// <summary>
    /// Raises the top value as an error once the callback has returned, when no managed frame is left for Lua's longjmp to cross: it is
    /// put into a to-be-closed table, whose __close raises it.
    /// </summary>
    public static int Raise(nint thread)
    {
        PushField(thread, Registry, "raiser"u8);
        lua_pushvalue(thread, -2);
        lua_rawseti(thread, -2, 1);
        lua_toclose(thread, -1);
        return 0;
    }

    /// <summary>Returns the error reply if the source does not compile, else null. A library's top level is run.</summary>
    public string? Compile(string sha, ReadOnlySpan<byte> source, bool isLibrary, IScriptHost host)
    {
        if (defined.ContainsKey(sha))
        {
            return null;
        }

        Begin(host);
        try
        {
            lua_pushvalue(state, Define);
            Push(state, Encoding.ASCII.GetBytes(sha));
            Push(state, source);
            lua_pushboolean(state, isLibrary ? 1 : 0);
            Call(arguments: 3, results: 2);
            var text = Encoding.Latin1.GetString(Bytes(state, -1));
            if (lua_toboolean(state, -2) == 0)
            {
                return text;
            }

            defined[sha] = [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(LuaFunction.Parse)];
            return null;
        }
        finally
        {
            lua_settop(state, Execute);
        }
    }

    /// <summary>The functions of a compiled library.</summary>
    public IReadOnlyList<LuaFunction> FunctionsOf(string sha) => defined[sha];

    /// <summary>Runs a compiled script, or a function of a compiled library, and writes its result or its error.</summary>
    /// <param name="args">Holds KEYS from <paramref name="firstKey"/> on, and ARGV from <paramref name="firstArgument"/> on.</param>
    /// <param name="seed">Seeds math.random.</param>
    /// <exception cref="LimitExceededException">The script ran out of memory.</exception>
    public void Run(
        string sha, string? function, CommandArgs args, int firstKey, int firstArgument, uint seed, IScriptHost host, RespWriter reply)
    {
        Begin(host);
        try
        {
            lua_pushvalue(state, Execute);
            Push(state, Encoding.ASCII.GetBytes(sha));
            PushArray(args, firstKey, firstArgument);
            PushArray(args, firstArgument, args.Count);
            lua_pushnumber(state, seed);
            Push(state, Encoding.ASCII.GetBytes(function ?? ""));
            Call(arguments: 5, results: 1);
            new LuaToResp(this, state, reply).Write();
        }
        finally
        {
            lua_settop(state, Execute);
        }
    }

    /// <summary>Throws if the running script must stop.</summary>
    public void CheckLimits()
    {
        stoppedBy?.Throw();
        if (heap->IsExceeded)
        {
            throw new LimitExceededException($"ERR Script exceeded the memory limit of {heap->MaxBytes} bytes and changed nothing");
        }

        Host.CheckLimits();
    }

    /// <summary>Call between scripts. Drops the state if garbage or compiled scripts would take much of the next script's memory.</summary>
    public void Trim()
    {
        if (heap->IsExceeded || heap->UsedBytes > Math.Min(MaxIdleBytes, heap->MaxBytes / 4))
        {
            Close();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Close();
        NativeMemory.Free(heap);
    }

    private void Begin(IScriptHost host)
    {
        (running, Host, stoppedBy, Protocol) = (this, host, null, 2);
        if (state == 0)
        {
            Open();
        }

        SetHookInterval(state, LuaHeap.UsualInterval);
    }

    private void Call(int arguments, int results)
    {
        heap->MayRefuse = true;
        var status = lua_pcallk(state, arguments, results, 0, 0, 0);
        heap->MayRefuse = false;
        CheckLimits();
        if (status != 0)
        {
            throw new InvalidOperationException($"The Lua sandbox failed: {Encoding.Latin1.GetString(Bytes(state, -1))}");
        }
    }

    private void PushArray(CommandArgs args, int first, int end)
    {
        lua_createtable(state, end - first, 0);
        for (var i = first; i < end; i++)
        {
            Push(state, args[i]);
            lua_rawseti(state, -2, i - first + 1);
        }
    }

    private void Open()
    {
        heap->State = state = lua_newstate(&LuaHeap.Allocate, heap);
        _ = lua_checkstack(state, 64);
        OpenLibrary("_G", luaopen_base);
        OpenLibrary("coroutine", luaopen_coroutine);
        OpenLibrary("debug", luaopen_debug);
        OpenLibrary("math", luaopen_math);
        OpenLibrary("string", luaopen_string);
        OpenLibrary("table", luaopen_table);
        OpenLibrary("utf8", luaopen_utf8);
        LuaCallbacks.PushAll(state);
        lua_setglobal(state, "host");
        foreach (var module in Modules)
        {
            Load(module, results: 1);
            lua_setglobal(state, module);
        }

        Load("sandbox", results: 2);
    }

    private void OpenLibrary(string name, Func<nint, int> open)
    {
        _ = open(state);
        lua_setglobal(state, name);
        lua_settop(state, 0);
    }

    private void Load(string module, int results)
    {
        using var resource = typeof(LuaSandbox).Assembly.GetManifestResourceStream(module + ".lua")!;
        var source = new byte[resource.Length];
        resource.ReadExactly(source);
        if (luaL_loadbufferx(state, source, (nuint)source.Length, "=library", "t") != 0 || lua_pcallk(state, 0, results, 0, 0, 0) != 0)
        {
            var error = Encoding.Latin1.GetString(Bytes(state, -1));
            Close();
            throw new InvalidOperationException($"The Lua module {module} failed to load: {error}");
        }
    }

    private void Close()
    {
        if (state != 0)
        {
            lua_close(state);
        }

        state = 0;
        heap->IsExceeded = false;
        defined.Clear();
    }
}
