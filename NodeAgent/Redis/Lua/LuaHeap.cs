using System.Runtime.InteropServices;

namespace ShardConsole.NodeAgent.Redis.Lua;

/// <summary>The allocator of one Lua state, with its limit. It lives in native memory, because Lua keeps its address.</summary>
internal unsafe struct LuaHeap
{
    /// <summary>Instructions between two checks of the time limit.</summary>
    public const int UsualInterval = 100;

    /// <summary>The same once there is a long string, on which one instruction can take a noticeable time.</summary>
    public const int ShortInterval = 4;

    private const int LongStringBytes = 1 << 20;

    public nint State;
    public long UsedBytes;
    public long MaxBytes;

    /// <summary>An allocation went over the limit. It stays set, so that a script cannot catch the error and continue.</summary>
    public bool IsExceeded;

    /// <summary>Lua code is running, with no managed frame above its protected call. Only then may an allocation fail.</summary>
    public bool MayRefuse;

    [UnmanagedCallersOnly]
    public static void* Allocate(LuaHeap* heap, void* block, nuint oldBytes, nuint newBytes)
    {
        // For a new block, Lua passes the type of the object as its old size.
        var growth = (long)Math.Min(newBytes, int.MaxValue) - (block is null ? 0 : (long)oldBytes);
        if (growth > 0 && heap->UsedBytes + growth > heap->MaxBytes)
        {
            heap->IsExceeded = true;
            if (heap->MayRefuse)
            {
                return null;
            }
        }

        if (newBytes >= LongStringBytes && block is null && oldBytes == (nuint)LuaType.String)
        {
            LuaApi.SetHookInterval(heap->State, ShortInterval);
        }

        heap->UsedBytes += growth;
        if (newBytes > 0)
        {
            return NativeMemory.Realloc(block, newBytes);
        }

        NativeMemory.Free(block);
        return null;
    }
}
