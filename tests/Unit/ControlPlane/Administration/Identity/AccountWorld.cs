using System.Globalization;
using System.Security.Claims;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Administration.Identity;

/// <summary>Users, keys and sessions over one database and a manual clock.</summary>
internal sealed class AccountWorld : IDisposable
{
    public const string Issuer = "https://login.test";

    private readonly ProviderAccounts accounts;

    public AccountWorld()
    {
        Users = new UserStore(Plans.Database, Options, Plans.Real, QuickPasswords.Hasher, Changes);
        Keys = new ApiKeyStore(Plans.Database, Plans.Real, Options);
        Sessions = new SessionStore(Plans.Database, Options, Plans.Real, Changes);
        Enrolment = new Enrolment(Users, new SignInThrottle(Options), new SetupCode(DateTimeOffset.MaxValue), Plans.Audit, Plans.Real);
        accounts = new ProviderAccounts(Plans.Database, Changes, Plans.Audit, Plans.Real);
    }

    public PlanWorld Plans { get; } = new();

    public SecurityOptions Options { get; } = new();

    public AccessChanges Changes { get; } = new();

    public UserStore Users { get; }

    public ApiKeyStore Keys { get; }

    public SessionStore Sessions { get; }

    public Enrolment Enrolment { get; }

    public Task<User?> TrySignOnAsync(string subject, string name, string? role) =>
        accounts.SignInAsync(new ProviderProfile(new(Issuer, subject), PersonName.Of(Issuer, subject, name), []), role, default);

    public async Task<User> SignOnAsync(string subject, string name, string role = Roles.Administrator) =>
        Assert.IsType<User>(await TrySignOnAsync(subject, name, role));

    public async Task<string> NewKeyAsync(string owner, string name = "deploy") =>
        (await Keys.CreateAsync(name, Roles.Administrator, owner, TimeSpan.FromDays(30), default)).Secret;

    public async Task<ClaimsPrincipal> BeginSessionAsync(User user)
    {
        var session = await Sessions.BeginAsync(user.Id, "curl", "127.0.0.1", default);
        return new ClaimsPrincipal(new ClaimsIdentity(
        [
            new Claim(SessionClaims.UserId, user.Id.ToString(CultureInfo.InvariantCulture)),
            new Claim(SessionClaims.Stamp, user.Stamp),
            new Claim(SessionClaims.Session, session.ToString(CultureInfo.InvariantCulture)),
        ],
        "test"));
    }

    public void Dispose() => Plans.Dispose();
}
