using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>Creates single sign-on users, and updates their name and role at each sign-in. Safe for concurrent use.</summary>
internal sealed class ProviderAccounts(IDbContextFactory<ControlPlaneDb> dbs, AccessChanges changes, AuditTrail audit, TimeProvider time)
{
    /// <summary>The role of a user who has left all groups. The user's API keys are refused while it lasts. Persisted.</summary>
    public const string NoRole = "none";

    // Two tabs may finish a person's first sign-in at once.
    private readonly SemaphoreSlim one = new(1, 1);

    /// <summary>Records a sign-in. Returns the user, or null if the person has no role or is disabled.</summary>
    /// <param name="role">The role of the person's groups; null if they have none.</param>
    public async Task<User?> SignInAsync(ProviderProfile profile, string? role, CancellationToken cancellation)
    {
        await one.WaitAsync(cancellation);
        try
        {
            await using var db = await dbs.CreateDbContextAsync(cancellation);
            var (name, credential, now) = (profile.Name, profile.Identity.Credential, time.GetUtcNow());
            var entries = new List<AuditEntry>();
            var row = await db.Users.FirstOrDefaultAsync(u => u.PasswordHash == credential, cancellation);
            if (row is null && role is not null)
            {
                row = new UserRow { Name = name, PasswordHash = credential, Role = role, Stamp = UserStore.NewStamp(), CreatedAt = now };
                db.Users.Add(row);
                entries.Add(new AuditEntry(name, "user-added", name, $"{role}; {profile.Identity}"));
            }
            else if (row is not null && (row.Name, row.Role) != (name, role ?? NoRole))
            {
                entries.Add(await UpdateAsync(db, row, name, role ?? NoRole, cancellation));
            }

            var refusal = role is null ? "no group with a role" : row!.Disabled ? "disabled" : null;
            if (refusal is null)
            {
                row!.SignedInAt = now;
            }

            var action = refusal is null ? "signed-in" : "sign-in-failed";
            entries.Add(new AuditEntry(name, action, name, $"{refusal ?? role}; {profile.Identity}"));
            await changes.CountAsync(audit.SaveWithAsync(db, entries, cancellation));
            return refusal is null ? UserStore.ToUser(row!) : null;
        }
        finally
        {
            one.Release();
        }
    }

    /// <summary>Ends the user's sessions, because their cookies hold the former name and role.</summary>
    private static async Task<AuditEntry> UpdateAsync(
        ControlPlaneDb db, UserRow row, string name, string role, CancellationToken cancellation)
    {
        foreach (var key in await db.ApiKeys.Where(k => k.Person == row.Name).ToListAsync(cancellation))
        {
            key.Person = name;
        }

        await db.Sessions.Where(s => s.UserId == row.Id).ExecuteDeleteAsync(cancellation);
        string?[] parts = [row.Name == name ? null : $"renamed from {row.Name}", row.Role == role ? null : $"role {role}"];
        (row.Name, row.Role, row.Stamp) = (name, role, UserStore.NewStamp());
        return new AuditEntry(name, "user-changed", name, $"{string.Join(", ", parts.OfType<string>())}, by the identity provider");
    }
}
