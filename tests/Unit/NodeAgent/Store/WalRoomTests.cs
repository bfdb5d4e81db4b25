using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ShardConsole.NodeAgent.Store;
using ShardConsole.NodeAgent.Store.Wal;
using ShardConsole.Shared.Startup;
using static ShardConsole.Unit.NodeAgent.Store.StoreFolder;

namespace ShardConsole.Unit.NodeAgent.Store;

public sealed unsafe class WalRoomTests
{
    private const int Full = 13;

    [ThreadStatic]
    private static long length;

    [ThreadStatic]
    private static int answer;

    [Fact]
    public void A_store_lets_its_log_grow_once_for_many_commits_and_what_is_ahead_of_them_is_its_end()
    {
        Assert.SkipUnless(HostSystem.IsLinux, "The layer is Linux's only.");
        using var folder = new StoreFolder();
        var store = folder.Open();
        var lengths = new HashSet<long>();
        for (var i = 1UL; i <= 100; i++)
        {
            MustCommit(store, b => b.Append(Group, Entries(i, 1, 1)));
            lengths.Add(new FileInfo(folder.Wal).Length);
        }

        Assert.InRange(lengths.Count, 1, 10);
        using var killed = folder.Crash();
        Assert.Equal(WalVerdict.Sound, WalInspector.Inspect(killed.Wal, powerMayHaveFailed: false).Verdict);
        Assert.Equal(100UL, killed.Open().LoadGroup(Group).Log.LastIndex);
    }

    [Fact]
    public void Nothing_stands_behind_a_header_before_that_is_durable()
    {
        var room = NewRoom(written: 32);
        room.Wrote(0, 32);
        room.Grow();
        Assert.Equal(32, length);
        room.Wrote(32, WalFrameBytes);
        length += WalFrameBytes;
        room.Grow();
        Assert.Equal(32 + WalFrameBytes + WalRoom.GrowthBytes, length);
    }

    [Fact]
    public void The_file_grows_only_where_one_more_such_commit_would_do_it()
    {
        var room = NewRoom(written: 1 << 20);
        var end = (1 << 20) - (2 * WalFrameBytes);
        room.Wrote(end - WalFrameBytes, WalFrameBytes);
        room.Grow();
        Assert.Equal(1 << 20, length);
        room.Wrote(end, 2 * WalFrameBytes);
        room.Grow();
        Assert.Equal((1 << 20) + WalRoom.GrowthBytes, length);

        // A log that begins anew is written over.
        room.Wrote(32, WalFrameBytes);
        room.Grow();
        Assert.Equal((1 << 20) + WalRoom.GrowthBytes, length);
    }

    [Fact]
    public void A_large_commit_is_not_worth_writing_its_place_twice()
    {
        var room = NewRoom(written: 1 << 20);
        room.Wrote(1 << 19, 1 << 19);
        room.Grow();
        Assert.Equal(1 << 20, length);
    }

    [Fact]
    public void Where_the_disk_is_full_the_file_stays_as_it_is_until_there_is_room()
    {
        var room = NewRoom(written: 32 + WalFrameBytes);
        answer = Full;
        room.Wrote(32, WalFrameBytes);
        room.Grow();
        Assert.Equal(32 + WalFrameBytes, length);
        answer = SqliteFiles.Ok;
        room.Wrote(32, WalFrameBytes);
        room.Grow();
        Assert.Equal(32 + WalFrameBytes + WalRoom.GrowthBytes, length);
    }

    private static WalRoom NewRoom(long written)
    {
        (length, answer) = (written, SqliteFiles.Ok);
        var methods = (nint*)NativeMemory.AllocZeroed(200);
        methods[SqliteFiles.Write / sizeof(nint)] = (nint)(delegate* unmanaged[Cdecl]<nint, byte*, int, long, int>)&Write;
        methods[SqliteFiles.Size / sizeof(nint)] = (nint)(delegate* unmanaged[Cdecl]<nint, long*, int>)&Size;
        return new WalRoom(0, (nint)methods);
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Write(nint file, byte* bytes, int count, long at)
    {
        // Only behind what is there, and only zeros.
        if (at != length || new ReadOnlySpan<byte>(bytes, count).ContainsAnyExcept((byte)0))
        {
            length = -1;
        }

        length += answer == SqliteFiles.Ok ? count : 0;
        return answer;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Size(nint file, long* size)
    {
        *size = length;
        return SqliteFiles.Ok;
    }
}
