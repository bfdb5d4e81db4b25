using System.Data.Common;
using System.Globalization;
using System.Security.Claims;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>A signed-in session.</summary>
/// <param name="Device">Browser and operating system, such as "Firefox on Linux".</param>
/// <param name="Address">The client's IP address at sign-in.</param>
/// <param name="SeenAt">Last activity, accurate to a minute.</param>
internal sealed record OpenSession(long Id, string Name, string Role, string Device, string Address, DateTimeOffset SignedInAt, DateTimeOffset SeenAt);

/// <summary>Who is signed in where. A session holds while its row is there, its person may sign in, and neither password nor role has changed since. Real time.</summary>
internal sealed class SessionStore(IDbContextFactory<ControlPlaneDb> dbs, SecurityOptions options, TimeProvider time, AccessChanges changes)
{
    private static readonly TimeSpan SeenResolution = TimeSpan.FromMinutes(1);

    /// <summary>Sessions that were not heard of since have ended by themselves.</summary>
    private DateTimeOffset Oldest => time.GetUtcNow().AddHours(-options.SessionHours);

    /// <summary>Begins one and answers its id. Those that are over are forgotten, and of one person the oldest where there are too many.</summary>
    public async Task<long> BeginAsync(long user, string device, string address, CancellationToken cancellation)
    {
        var (now, oldest) = (time.GetUtcNow(), Oldest);
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        await db.Sessions.Where(s => s.SeenAt < oldest).ExecuteDeleteAsync(cancellation);
        var beyond = await db.Sessions.Where(s => s.UserId == user).OrderByDescending(s => s.Id).Skip(options.MaxSessions - 1).Select(s => s.Id).ToListAsync(cancellation);
        if (beyond.Count > 0)
        {
            await changes.CountAsync(db.Sessions.Where(s => beyond.Contains(s.Id)).ExecuteDeleteAsync(cancellation));
        }

        var row = new SessionRow { UserId = user, Device = device, Address = address, SignedInAt = now, SeenAt = now };
        db.Sessions.Add(row);
        await db.SaveChangesAsync(cancellation);
        return row.Id;
    }

    /// <summary>Whether the session of a signed-in person still holds; notes that it was heard of.</summary>
    public async Task<bool> HoldsAsync(ClaimsPrincipal? person, CancellationToken cancellation)
    {
        if (IdOf(person) is not { } id || !TryRead(person, SessionClaims.UserId, out var user))
        {
            return false;
        }

        var (now, stamp) = (time.GetUtcNow(), person!.FindFirstValue(SessionClaims.Stamp) ?? "");
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var seen = await (await OpenAsync(db, cancellation)).Where(s => s.Id == id && s.UserId == user && db.Users.Any(u => u.Id == user && u.Stamp == stamp && !u.Disabled))
            .Select(s => (DateTimeOffset?)s.SeenAt).FirstOrDefaultAsync(cancellation);
        if (now - seen > SeenResolution)
        {
            try
            {
                await db.Sessions.Where(s => s.Id == id).ExecuteUpdateAsync(s => s.SetProperty(r => r.SeenAt, now), cancellation);
            }
            catch (DbException)
            {
                // On a full disk nothing can be noted, and whoever is to put that right has to come in.
            }
        }

        return seen is not null;
    }

    /// <summary>All that hold, who was heard of last first.</summary>
    public async Task<IReadOnlyList<OpenSession>> ListAsync(CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        return await (await OpenAsync(db, cancellation)).Join(db.Users, s => s.UserId, u => u.Id, (s, u) => new { Session = s, User = u })
            .OrderByDescending(x => x.Session.SeenAt).ThenByDescending(x => x.Session.Id)
            .Select(x => new OpenSession(x.Session.Id, x.User.Name, x.User.Role, x.Session.Device, x.Session.Address, x.Session.SignedInAt, x.Session.SeenAt)).ToListAsync(cancellation);
    }

    /// <summary>Ends one and answers what it was; null where it had ended already.</summary>
    public async Task<OpenSession?> EndAsync(long id, CancellationToken cancellation)
    {
        var ended = (await ListAsync(cancellation)).FirstOrDefault(s => s.Id == id);
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var deletion = db.Sessions.Where(s => s.Id == id).ExecuteDeleteAsync(cancellation);
        await changes.CountAsync(deletion);
        return await deletion > 0 ? ended : null;
    }

    /// <summary>Id of the session that somebody is signed in by; null where it is none: a key, say.</summary>
    public static long? IdOf(ClaimsPrincipal? person) => TryRead(person, SessionClaims.Session, out var id) ? id : null;

    /// <summary>
    /// The sessions that have not timed out. Single sign-on sessions also have a maximum age, because only a new sign-in shows that the
    /// provider still grants the role.
    /// </summary>
    private async Task<IQueryable<SessionRow>> OpenAsync(ControlPlaneDb db, CancellationToken cancellation)
    {
        var now = time.GetUtcNow();
        var (oldest, oldestSignIn, localAccounts) = (Oldest, now.AddHours(-options.SsoSessionHours), options.LocalAccounts);
        var emergencyUser = localAccounts ? 0 : (await EmergencyAccess.FindAsync(db, now, cancellation))?.UserId ?? 0;
        return db.Sessions.Where(s => s.SeenAt >= oldest && db.Users.Any(u => u.Id == s.UserId
            && (u.PasswordHash.StartsWith(ProviderIdentity.Prefix) ? s.SignedInAt > oldestSignIn : localAccounts || u.Id == emergencyUser)));
    }

    private static bool TryRead(ClaimsPrincipal? person, string claim, out long value) =>
        long.TryParse(person?.FindFirstValue(claim), NumberStyles.None, CultureInfo.InvariantCulture, out value);
}
