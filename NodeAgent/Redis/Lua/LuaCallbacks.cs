using System.Globalization;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using ShardConsole.NodeAgent.Redis.Resp;
using static ShardConsole.NodeAgent.Redis.Lua.LuaApi;

namespace ShardConsole.NodeAgent.Redis.Lua;

/// <summary>The managed functions that the modules in Library call, as the table "host". Each checks the script's limits first.</summary>
internal static unsafe class LuaCallbacks
{
    /// <summary>The most bytes in the arguments of one redis.call. The same string can be passed many times at no cost to Lua.</summary>
    private const int MaxCallBytes = 64 << 20;

    public static void PushAll(nint state)
    {
        lua_createtable(state, 0, 16);
        Add(state, "check"u8, &OnCheck);
        Add(state, "call"u8, &OnCall);
        Add(state, "pcall"u8, &OnProtectedCall);
        Add(state, "setresp"u8, &OnSetProtocol);
        Add(state, "iscommand"u8, &OnIsCommand);
        Add(state, "sha1hex"u8, &OnSha1);
        Add(state, "find"u8, &OnFind);
        Add(state, "translate"u8, &OnTranslate);
        Push(state, "null"u8);
        lua_pushlightuserdata(state, 0);
        lua_rawset(state, -3);
        Push(state, "version"u8);
        Push(state, Encoding.ASCII.GetBytes(NodeFacts.RedisVersion));
        lua_rawset(state, -3);
    }

    private static void Add(nint state, ReadOnlySpan<byte> name, delegate* unmanaged<nint, int> function)
    {
        Push(state, name);
        lua_pushcclosure(state, function, 0);
        lua_rawset(state, -3);
    }

    [UnmanagedCallersOnly]
    private static int OnCheck(nint thread) => LuaSandbox.Callback(thread, &Check);

    [UnmanagedCallersOnly]
    private static int OnCall(nint thread) => LuaSandbox.Callback(thread, &Call);

    [UnmanagedCallersOnly]
    private static int OnProtectedCall(nint thread) => LuaSandbox.Callback(thread, &ProtectedCall);

    [UnmanagedCallersOnly]
    private static int OnSetProtocol(nint thread) => LuaSandbox.Callback(thread, &SetProtocol);

    [UnmanagedCallersOnly]
    private static int OnIsCommand(nint thread) => LuaSandbox.Callback(thread, &IsCommand);

    [UnmanagedCallersOnly]
    private static int OnSha1(nint thread) => LuaSandbox.Callback(thread, &Sha1);

    [UnmanagedCallersOnly]
    private static int OnFind(nint thread) => LuaSandbox.Callback(thread, &Find);

    [UnmanagedCallersOnly]
    private static int OnTranslate(nint thread) => LuaSandbox.Callback(thread, &Translate);

    private static int Check(LuaSandbox sandbox, nint thread) => 0;

    private static int Call(LuaSandbox sandbox, nint thread) => PushReply(sandbox, thread) ? 1 : LuaSandbox.Raise(thread);

    private static int ProtectedCall(LuaSandbox sandbox, nint thread)
    {
        _ = PushReply(sandbox, thread);
        return 1;
    }

    /// <summary>Executes the command on the stack and pushes its reply. False if that is an error.</summary>
    private static bool PushReply(LuaSandbox sandbox, nint thread)
    {
        var reply = Execute(sandbox, thread);
        new RespToLua(sandbox, thread, reply).PushValue();
        return reply[0] != '-';
    }

    private static ReadOnlySpan<byte> Execute(LuaSandbox sandbox, nint thread)
    {
        var count = lua_gettop(thread);
        if (count == 0)
        {
            return "-ERR Please specify at least one argument for this redis lib call\r\n"u8;
        }

        using var bytes = new ReplyBuffer();
        var slices = new ArgSlice[count];
        for (var i = 0; i < count; i++)
        {
            var type = lua_type(thread, i + 1);
            if (type is not (LuaType.String or LuaType.Number))
            {
                return "-ERR Lua redis lib command arguments must be strings or integers\r\n"u8;
            }

            var argument = type == LuaType.String ? Bytes(thread, i + 1) : Encoding.ASCII.GetBytes(Format(Number(thread, i + 1)));
            if (argument.Length > MaxCallBytes - bytes.Length)
            {
                throw new LimitExceededException($"ERR Script called a command of more than {MaxCallBytes} bytes and changed nothing");
            }

            slices[i] = new ArgSlice(bytes.Length, argument.Length);
            argument.CopyTo(bytes.GetSpan(argument.Length));
            bytes.Advance(argument.Length);
        }

        return sandbox.Host.Call(new CommandArgs(bytes.Written, slices), sandbox.Protocol);
    }

    /// <summary>C's %.17g, by which Redis passes a number to a command.</summary>
    internal static string Format(double number) =>
        double.IsFinite(number) ? number.ToString("g17", CultureInfo.InvariantCulture)
        : (double.IsNegative(number) ? "-" : "") + (double.IsNaN(number) ? "nan" : "inf");

    private static int SetProtocol(LuaSandbox sandbox, nint thread)
    {
        sandbox.Protocol = (int)Number(thread, 1);
        return 0;
    }

    private static int IsCommand(LuaSandbox sandbox, nint thread)
    {
        lua_pushboolean(thread, sandbox.Host.IsCommand(Bytes(thread, 1)) ? 1 : 0);
        return 1;
    }

    private static int Sha1(LuaSandbox sandbox, nint thread)
    {
        Push(thread, Encoding.ASCII.GetBytes(Convert.ToHexStringLower(SHA1.HashData(Bytes(thread, 1)))));
        return 1;
    }

    private static int Translate(LuaSandbox sandbox, nint thread)
    {
        Push(thread, LuaTranslator.Translate(Bytes(thread, 1)));
        return 1;
    }

    /// <summary>find(subject, pattern, start, plain) returns what string.find does. The caller has checked the arguments.</summary>
    private static int Find(LuaSandbox sandbox, nint thread)
    {
        var subject = Bytes(thread, 1);
        var pattern = new LuaPattern(subject, Bytes(thread, 2), stackalloc LuaCapture[LuaPattern.MaxCaptures], sandbox.Host);
        if (!pattern.TryFind((int)Number(thread, 3) - 1, plain: lua_toboolean(thread, 4) != 0, out var start, out var end))
        {
            lua_pushnil(thread);
            return 1;
        }

        if (lua_checkstack(thread, LuaPattern.MaxCaptures + 2) == 0)
        {
            throw new LuaErrorException("stack overflow");
        }

        lua_pushnumber(thread, start + 1);
        lua_pushnumber(thread, end);
        foreach (var capture in pattern.Captures)
        {
            if (capture.Length == LuaCapture.Position)
            {
                lua_pushnumber(thread, capture.Start + 1);
            }
            else
            {
                Push(thread, subject.Slice(capture.Start, capture.Length));
                sandbox.CheckLimits();
            }
        }

        return 2 + pattern.Captures.Length;
    }
}
