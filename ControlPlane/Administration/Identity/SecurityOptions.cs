namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>Sign-in, sessions and API keys. Durations are real time.</summary>
internal sealed class SecurityOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Security";

    /// <summary>Lifetime of the link that creates the first administrator, 1..1440.</summary>
    public int SetupLinkMinutes { get; set; } = 60;

    /// <summary>Lifetime of a password reset link, 1..10080.</summary>
    public int ResetLinkMinutes { get; set; } = 60;

    /// <summary>Wrong passwords from one address that lock a name for that address, 1..100.</summary>
    public int MaxFailures { get; set; } = 5;

    /// <summary>Wrong passwords from all addresses that lock a name for everybody, 1..10000.</summary>
    public int MaxFailuresAnywhere { get; set; } = 50;

    /// <summary>Duration of a lockout, 1..1440.</summary>
    public int LockMinutes { get; set; } = 15;

    /// <summary>Idle timeout of a session, 1..720.</summary>
    public int SessionHours { get; set; } = 12;

    /// <summary>Maximum lifetime of a single sign-on session, however active it is, 1..720.</summary>
    public int SsoSessionHours { get; set; } = 8;

    /// <summary>Whether local users and their API keys work. If not, only single sign-on and "admin reset-password" give access.</summary>
    public bool LocalAccounts { get; set; } = true;

    /// <summary>Sessions per user, 1..10000. A further one ends the oldest.</summary>
    public int MaxSessions { get; set; } = 100;

    /// <summary>Minimum password length, 8..128.</summary>
    public int MinPasswordLength { get; set; } = 10;

    /// <summary>Names and addresses whose failed sign-ins are tracked. The oldest is evicted first.</summary>
    public int MaxRememberedNames { get; set; } = 20_000;

    /// <summary>Maximum lifetime of a new API key.</summary>
    public int MaxKeyDays { get; set; } = 365;

    /// <summary>Comma-separated IP addresses and networks whose forwarded headers are trusted.</summary>
    public string TrustedProxies { get; set; } = "";

    /// <summary>Name of the first administrator, who is created at the start if there is no user and a password or key is set.</summary>
    public string AdminName { get; set; } = "admin";

    /// <summary>Password of the first administrator.</summary>
    public string AdminPassword { get; set; } = "";

    /// <summary>File with the password of the first administrator.</summary>
    public string AdminPasswordFile { get; set; } = "";

    /// <summary>API key of the first administrator: "sck_" and 64 random hexadecimal digits.</summary>
    public string AdminKey { get; set; } = "";

    /// <summary>File with the API key of the first administrator.</summary>
    public string AdminKeyFile { get; set; } = "";

    /// <summary>All that is wrong with these options, one sentence each.</summary>
    public IEnumerable<string> Problems()
    {
        if (SetupLinkMinutes is < 1 or > 1440)
        {
            yield return $"Security:SetupLinkMinutes {SetupLinkMinutes} is outside 1..1440.";
        }

        if (ResetLinkMinutes is < 1 or > 10_080)
        {
            yield return $"Security:ResetLinkMinutes {ResetLinkMinutes} is outside 1..10080.";
        }

        if (MaxFailures is < 1 or > 100)
        {
            yield return $"Security:MaxFailures {MaxFailures} is outside 1..100.";
        }

        if (MaxFailuresAnywhere is < 1 or > 10_000)
        {
            yield return $"Security:MaxFailuresAnywhere {MaxFailuresAnywhere} is outside 1..10000.";
        }

        if (LockMinutes is < 1 or > 1440)
        {
            yield return $"Security:LockMinutes {LockMinutes} is outside 1..1440.";
        }

        if (SessionHours is < 1 or > 720)
        {
            yield return $"Security:SessionHours {SessionHours} is outside 1..720.";
        }

        if (SsoSessionHours is < 1 or > 720)
        {
            yield return $"Security:SsoSessionHours {SsoSessionHours} is outside 1..720.";
        }

        if (!LocalAccounts && $"{AdminPassword}{AdminPasswordFile}{AdminKey}{AdminKeyFile}".Length > 0)
        {
            yield return "The first administrator's password and API key do not work with --local-accounts false. Remove them.";
        }

        if (MaxSessions is < 1 or > 10_000)
        {
            yield return $"Security:MaxSessions {MaxSessions} is outside 1..10000.";
        }

        if (MinPasswordLength is < 8 or > 128)
        {
            yield return $"Security:MinPasswordLength {MinPasswordLength} is outside 8..128.";
        }

        if (ShardConsole.ControlPlane.Administration.Identity.TrustedProxies.Problem(TrustedProxies) is { } problem)
        {
            yield return problem;
        }
    }
}
