namespace ShardConsole.NodeAgent.Redis.Lua;

/// <summary>What a library has passed to redis.register_function, without the callback. Persisted as JSON.</summary>
internal sealed record LuaFunction(string Name, IReadOnlyList<string> Flags, string? Description)
{
    /// <summary>Reads a line of Library/functions.lua: name, flags with commas between them, and the description, if any.</summary>
    public static LuaFunction Parse(string line)
    {
        var parts = line.Split(' ', 3);
        return new LuaFunction(parts[0], parts[1].Split(',', StringSplitOptions.RemoveEmptyEntries), parts.Length > 2 ? parts[2] : null);
    }
}
