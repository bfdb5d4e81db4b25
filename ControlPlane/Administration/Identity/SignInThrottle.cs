namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>
/// Locks a name for a while after too many wrong passwords: soon for the address that they came from, and after <see cref="SecurityOptions.MaxFailuresAnywhere"/> for all,
/// so that a stranger cannot keep its owner out by five tries. Safe for concurrent use.
/// </summary>
internal sealed class SignInThrottle(SecurityOptions options)
{
    private readonly Lock gate = new();

    // By name in capitals and address; "" stands for all addresses.
    private readonly Dictionary<(string Name, string Address), (int Failures, DateTimeOffset Last)> failures = [];

    /// <summary>Until when the name is locked for an address; null when it is not.</summary>
    public DateTimeOffset? LockedUntil(string name, string address, DateTimeOffset now)
    {
        lock (gate)
        {
            return Until(Key(name, address), options.MaxFailures, now) ?? Until(Key(name, ""), options.MaxFailuresAnywhere, now);
        }
    }

    /// <summary>A wrong password: counts it, unless the name was locked while it was checked.</summary>
    /// <returns>Until when it was locked already; null where the try counts, and may be told that it was wrong.</returns>
    public DateTimeOffset? Failed(string name, string address, DateTimeOffset now)
    {
        lock (gate)
        {
            if (LockedUntil(name, address, now) is { } until)
            {
                return until;
            }

            Count(Key(name, address), now);
            Count(Key(name, ""), now);
            return null;
        }
    }

    /// <summary>A right password, or a new one: the count begins anew, from everywhere.</summary>
    public void Succeeded(string name)
    {
        lock (gate)
        {
            var (person, _) = Key(name, "");
            foreach (var key in failures.Keys.Where(k => k.Name == person).ToList())
            {
                failures.Remove(key);
            }
        }
    }

    private static (string Name, string Address) Key(string name, string address) => (name.ToUpperInvariant(), address);

    private DateTimeOffset? Until((string Name, string Address) key, int most, DateTimeOffset now) =>
        failures.TryGetValue(key, out var f) && f.Failures >= most && f.Last.AddMinutes(options.LockMinutes) > now ? f.Last.AddMinutes(options.LockMinutes) : null;

    private void Count((string Name, string Address) key, DateTimeOffset now)
    {
        var before = failures.GetValueOrDefault(key);
        var count = before.Last.AddMinutes(options.LockMinutes) > now ? before.Failures : 0;
        if (failures.Count >= options.MaxRememberedNames && !failures.ContainsKey(key))
        {
            failures.Remove(failures.MinBy(f => f.Value.Last).Key);
        }

        failures[key] = (count + 1, now);
    }
}
