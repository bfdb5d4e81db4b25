using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>Sign-in, sessions and API keys. Durations are real time.</summary>
internal sealed class SecurityOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Security";

    /// <summary>Lifetime of the link that creates the first administrator.</summary>
    [Range(1, 1440)]
    public int SetupLinkMinutes { get; set; } = 60;

    /// <summary>Lifetime of a password reset link.</summary>
    [Range(1, 10_080)]
    public int ResetLinkMinutes { get; set; } = 60;

    /// <summary>Wrong passwords from one address that lock a name for that address.</summary>
    [Range(1, 100)]
    public int MaxFailures { get; set; } = 5;

    /// <summary>Wrong passwords from all addresses that lock a name for everybody.</summary>
    [Range(1, 10_000)]
    public int MaxFailuresAnywhere { get; set; } = 50;

    /// <summary>Duration of a lockout.</summary>
    [Range(1, 1440)]
    public int LockMinutes { get; set; } = 15;

    /// <summary>Idle timeout of a session.</summary>
    [Range(1, 720)]
    public int SessionHours { get; set; } = 12;

    /// <summary>Maximum lifetime of a single sign-on session, however active it is.</summary>
    [Range(1, 720)]
    public int SsoSessionHours { get; set; } = 8;

    /// <summary>Days after their last sign-in at which a single sign-on user's API keys are suspended, until the next.</summary>
    [Range(1, 365)]
    public int SsoKeyDays { get; set; } = 30;

    /// <summary>Comma-separated risks to accept beyond loopback: "clear-text", and "no-password" for local nodes.</summary>
    public string Insecure { get; set; } = "";

    /// <summary>Whether local users and their API keys work. If not, only single sign-on and "admin reset-password" give access.</summary>
    public bool LocalAccounts { get; set; } = true;

    /// <summary>Sessions per user. A further one ends the oldest.</summary>
    [Range(1, 10_000)]
    public int MaxSessions { get; set; } = 100;

    /// <summary>Minimum password length.</summary>
    [Range(8, 128)]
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
        foreach (var unknown in Shared.Security.Insecure.Problems(Insecure))
        {
            yield return unknown;
        }

        if (!LocalAccounts && $"{AdminPassword}{AdminPasswordFile}{AdminKey}{AdminKeyFile}".Length > 0)
        {
            yield return "The first administrator's password and API key do not work with --local-accounts false. Remove them.";
        }

        if (ShardConsole.ControlPlane.Administration.Identity.TrustedProxies.Problem(TrustedProxies) is { } problem)
        {
            yield return problem;
        }
    }
}
