using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>What signing in and the first set-up decide. Errors are words for programs: "code", "done", "invalid", "wrong", "locked", "disabled", "local-accounts-off".</summary>
internal sealed class Enrolment(UserStore users, SignInThrottle throttle, SetupCode setup, AuditTrail audit, TimeProvider time)
{
    /// <summary>The error of anything that needs a local account while those are off.</summary>
    public const string LocalAccountsOff = "local-accounts-off";

    private const string Strangers = "somebody";

    private readonly SemaphoreSlim oneSetup = new(1, 1);

    /// <inheritdoc cref="UserStore.Problems"/>
    public IReadOnlyDictionary<string, string[]> Problems(string? name, string? password) => users.Problems(name, password);

    /// <summary>How long a name stays locked for an address; zero where it is not locked.</summary>
    public TimeSpan LockedFor(string? name, string address) =>
        time.GetUtcNow() is var now && throttle.LockedUntil(name?.Trim() ?? "", address, now) is { } until && until > now ? until - now : TimeSpan.Zero;

    /// <summary>Creates the first administrator, once.</summary>
    public async Task<(User? User, string Error, string Detail)> SetupAsync(string? code, string? name, string? password, CancellationToken cancellation)
    {
        if (!users.HasLocalAccounts)
        {
            return (null, LocalAccountsOff, UserStore.LocalAccountsOff);
        }

        await oneSetup.WaitAsync(cancellation);
        try
        {
            if (await users.AnyAsync(cancellation))
            {
                return (null, "done", "An administrator already exists. Sign in, or ask an administrator for an account.");
            }

            if (!setup.IsValid(code, time.GetUtcNow()))
            {
                return (null, "code", "The setup code is wrong, used or expired. Restart the control plane to print a new link.");
            }

            if (users.Problems(name, password).Count > 0)
            {
                return (null, "invalid", "Invalid name or password.");
            }

            if (!setup.TryUse())
            {
                return (null, "code", "The setup code has already been used.");
            }

            if (await users.AddAsync(name!, password!, Roles.Administrator, cancellation) is not { } user)
            {
                setup.GiveBack();
                return (null, "invalid", "The name is taken.");
            }

            await users.NoteSignInAsync(user.Id, cancellation);
            await audit.AddAsync(user.Name, "administrator-created", user.Name, "with the setup link", cancellation);
            return (user, "", "");
        }
        finally
        {
            oneSetup.Release();
        }
    }

    /// <summary>Checks a password that came from an address.</summary>
    public async Task<(User? User, string Error, string Detail)> SignInAsync(string? name, string? password, string address, CancellationToken cancellation)
    {
        name = name?.Trim() ?? "";
        if (name.Length is 0 or > 64 || password is null || password.Length > 256)
        {
            return (null, "wrong", "Incorrect name or password.");
        }

        if (!await users.MayUsePasswordAsync(name, cancellation))
        {
            return (null, LocalAccountsOff, UserStore.LocalAccountsOff);
        }

        var now = time.GetUtcNow();
        if (throttle.LockedUntil(name, address, now) is { } until)
        {
            return Locked(until);
        }

        // Many may be checked at once: those that end after the limit was reached learn nothing, whether they were right or wrong.
        var user = await users.VerifyAsync(name, password, cancellation);
        var lockedMeanwhile = user is null ? throttle.Failed(name, address, now) : throttle.LockedUntil(name, address, now);
        if (lockedMeanwhile is { } later)
        {
            return Locked(later);
        }

        if (user is null)
        {
            await NoteFailureAsync(name, now, cancellation);
            return (null, "wrong", "Incorrect name or password.");
        }

        throttle.Succeeded(name);
        if (user.Disabled)
        {
            await audit.AddAsync(name, "sign-in-failed", name, "disabled", cancellation);
            return (null, "disabled", $"{user.Name} is disabled. Ask an administrator.");
        }

        await audit.AddAsync(user.Name, "signed-in", user.Name, users.HasLocalAccounts ? user.Role : $"{user.Role}; emergency access", cancellation);
        return (user, "", "");
    }

    private static (User? User, string Error, string Detail) Locked(DateTimeOffset until) => (null, "locked", $"Too many failed attempts. Try again at {until:HH:mm} UTC.");

    /// <summary>
    /// A name that nobody has may be a password in the wrong field, and the audit forgets nothing: it is not written down. Nor does a stranger fill the audit with them.
    /// </summary>
    private async Task NoteFailureAsync(string name, DateTimeOffset now, CancellationToken cancellation)
    {
        if (await users.HasAsync(name, cancellation))
        {
            await audit.AddAsync(name, "sign-in-failed", name, "wrong password", cancellation);
        }
        else if (throttle.Failed("", Strangers, now) is null)
        {
            await audit.AddAsync(Strangers, "sign-in-failed", Strangers, "unknown user", cancellation);
        }
    }

    /// <summary>Sets a password by the code of a link.</summary>
    public async Task<(User? User, string Error, string Detail)> ResetAsync(string? code, string? password, CancellationToken cancellation)
    {
        if (users.Problems("name", password).TryGetValue("password", out var weak))
        {
            return (null, "password", weak[0]);
        }

        if (await users.ResetAsync(code ?? "", password!, cancellation) is not { } user)
        {
            return users.HasLocalAccounts
                ? (null, "code", "The link is invalid, used or expired. Ask an administrator for a new one.")
                : (null, LocalAccountsOff, $"The link is invalid, used or expired. {UserStore.LocalAccountsOff}");
        }

        throttle.Succeeded(user.Name);
        await audit.AddAsync(user.Name, "password-reset", user.Name, "with a reset link", cancellation);
        return (user, "", "");
    }
}
