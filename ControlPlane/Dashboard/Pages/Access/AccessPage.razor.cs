using System.Text.Json;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Authorization;
using MudBlazor;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Api.Security;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Access;

/// <summary>Who may do what? For administrators.</summary>
public sealed partial class AccessPage
{
    private const string LastWords = "The last active administrator cannot be disabled or removed.";
    private static readonly string[] Tabs = ["users", "keys", "sessions"];
    private static readonly TimeSpan Idle = TimeSpan.FromDays(30);
    private static readonly TimeSpan SoonOver = TimeSpan.FromDays(7);

    // The least role, counted from viewer.
    private static readonly (string What, int Least)[] May =
    [
        ("View the cluster", 0), ("Export data", 0), ("Approve, schedule and reject plans", 1), ("Cancel and roll back migrations", 1), ("Pause rebalancing", 1),
        ("Import query logs", 1), ("Change settings and policies", 2), ("Manage users and keys", 2), ("View background jobs", 2),
    ];

    private IReadOnlyList<User> users = [];
    private IReadOnlyList<ApiKey> keys = [];
    private IReadOnlyList<OpenSession> sessions = [];
    private long? own;

    private enum KeyState
    {
        Active,
        Expiring,
        Idle,
        Expired,
        AwaitsSignIn,
    }

    /// <summary>"users", "keys" or "sessions".</summary>
    [SupplyParameterFromQuery(Name = "tab")]
    public string? Tab { get; set; }

    [Inject]
    private UserStore Users { get; set; } = null!;

    [Inject]
    private ApiKeyStore Keys { get; set; } = null!;

    [Inject]
    private SessionStore Sessions { get; set; } = null!;

    /// <summary>Who looks, and by which session.</summary>
    [CascadingParameter]
    private Task<AuthenticationState>? Looking { get; set; }

    [Inject]
    private AuditTrail Trail { get; set; } = null!;

    [Inject]
    private SecurityOptions Limits { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    private bool ShowsKeys => Tab == "keys";

    private bool ShowsSessions => Tab == "sessions";

    private string Path => ShowsKeys ? "/api/v1/tokens" : ShowsSessions ? "/api/v1/sessions" : "/api/v1/users";

    // Keys and sessions live in real time.
    private DateTimeOffset Real => Time.GetUtcNow();

    private TimeSpan SignInNotice => TimeSpan.FromDays(Limits.SsoKeyDays) / 4;

    private string Attention
    {
        get
        {
            var expiring = keys.Where(k => StateOf(k) == KeyState.Expiring).Select(k => k.Name).ToArray();
            var idle = keys.Count(k => StateOf(k) == KeyState.Idle);
            return expiring.Length > 0 ? $"Expiring within a week: {string.Join(", ", expiring)}."
                : idle > 0 ? $"{Show.Sentence(Show.Word(idle))} {(idle == 1 ? "key has" : "keys have")} not been used for 30 days."
                : "";
        }
    }

    private protected override async Task LoadAsync(CancellationToken cancellation)
    {
        users = await Users.ListAsync(cancellation);
        keys = await Keys.ListAsync(cancellation);
        sessions = await Sessions.ListAsync(cancellation);
        own = Looking is null ? null : SessionStore.IdOf((await Looking).User);
    }

    private KeyState StateOf(ApiKey key)
    {
        if (key.ExpiresAt <= Real)
        {
            return KeyState.Expired;
        }

        if (users.Any(owner => owner.Name == key.Person && KeyOwnership.SuspendsAt(owner, Limits) - Real < SignInNotice))
        {
            return KeyState.AwaitsSignIn;
        }

        if (key.ExpiresAt - Real < SoonOver)
        {
            return KeyState.Expiring;
        }

        return Real - (key.LastUsedAt ?? key.CreatedAt) > Idle ? KeyState.Idle : KeyState.Active;
    }

    private static string WordOf(KeyState state) => state switch
    {
        KeyState.Expiring => "Expires soon",
        KeyState.Idle => "Unused for 30 days",
        KeyState.AwaitsSignIn => "Owner must sign in",
        _ => state.ToString(),
    };

    private static string ToneOf(KeyState state) => state switch { KeyState.Active => "ok", KeyState.Expired => "err", _ => "warn" };

    private void Go(string tab) => Navigation.NavigateTo(Navigation.GetUriWithQueryParameter("tab", tab == "users" ? null : tab));

    private async Task NewUserAsync()
    {
        var dialog = await Dialogs.ShowAsync<UserDialog>("Add user", new DialogParameters<UserDialog> { { x => x.ShortestPassword, Limits.MinPasswordLength }, { x => x.Do, AddUserAsync } }, DialogLook.Form);
        await dialog.Result;
        await ReloadAsync();
    }

    private async Task<string?> AddUserAsync(string name, string password, string role)
    {
        if (Users.Problems(name, password) is { Count: > 0 } problems)
        {
            return string.Join(' ', problems.SelectMany(p => p.Value));
        }

        if (await Users.AddAsync(name, password, role, Gone) is not { } user)
        {
            return $"The user \"{name.Trim()}\" already exists. Choose another name.";
        }

        await Trail.AddAsync(UserName, "user-added", user.Name, role, Gone);
        Snackbar.Tell($"Added {user.Name}, {role}");
        return null;
    }

    private string? WhyNoAccess(User user) =>
        user.Disabled ? "Disabled"
        : user.Role == ProviderAccounts.NoRole ? "In no group"
        : user.Provider is null && !Limits.LocalAccounts ? "Emergency only"
        : null;

    private bool IsLast(User user) => user is { Role: Roles.Administrator, Disabled: false } && users.Count(u => u is { Role: Roles.Administrator, Disabled: false }) == 1;

    private async Task EditAsync(User user)
    {
        var parameters = new DialogParameters<RoleDialog> { { x => x.Name, user.Name }, { x => x.Role, user.Role }, { x => x.Call, role => new ApiCall("PATCH", $"/api/v1/users/{user.Id}", JsonSerializer.Serialize(new { role })) }, { x => x.Do, role => ChangeAsync(user, role, null) } };
        var dialog = await Dialogs.ShowAsync<RoleDialog>($"Role of {user.Name}", parameters, DialogLook.Form);
        await dialog.Result;
        await ReloadAsync();
    }

    private async Task ResetAsync(User user)
    {
        var parameters = new DialogParameters<ResetDialog> { { x => x.Name, user.Name }, { x => x.Minutes, Limits.ResetLinkMinutes }, { x => x.Call, new ApiCall("POST", $"/api/v1/users/{user.Id}/password-reset") }, { x => x.Do, () => LinkAsync(user) } };
        var dialog = await Dialogs.ShowAsync<ResetDialog>($"Reset password of {user.Name}", parameters, DialogLook.Form);
        await dialog.Result;
    }

    private async Task<string?> LinkAsync(User user)
    {
        if (await Users.MakeResetAsync(user.Id, Gone) is not { } made)
        {
            return null;
        }

        await Trail.AddAsync(UserName, "password-reset-made", user.Name, $"expires {made.ExpiresAt:u}", Gone);
        return $"{Navigation.BaseUri.TrimEnd('/')}/reset#code={made.Code}";
    }

    private Task SwitchAsync(User user) => ConfirmAsync(
        $"{(user.Disabled ? "Enable" : "Disable")} {user.Name}",
        user.Disabled ? [$"{user.Name} can sign in again.", "The user's API keys work again."]
            : [$"{user.Name} is signed out everywhere and cannot sign in.", $"The user's API keys ({KeysOf(user)}) stop working."],
        new ApiCall("PATCH", $"/api/v1/users/{user.Id}", JsonSerializer.Serialize(new { disabled = !user.Disabled })), user.Disabled ? "Disable the user again on this page." : "Enable the user again on this page.",
        () => ChangeAsync(user, null, !user.Disabled), destroys: !user.Disabled);

    private Task RemoveAsync(User user) => ConfirmAsync(
        $"Remove {user.Name}", [$"{user.Name} is signed out everywhere and deleted. Audit log entries remain.", $"The user's API keys ({KeysOf(user)}) are revoked."],
        new ApiCall("DELETE", $"/api/v1/users/{user.Id}"),
        user.Provider is null ? "This cannot be undone. To block access temporarily, disable the user instead."
            : "The user is created again at the next single sign-on. To block access, disable the user instead.",
        async () =>
        {
            var (removed, refusal) = await Users.RemoveAsync(user.Id, Gone);
            return await DoneAsync(removed, refusal, "user-removed", user.Role, $"Removed {user.Name}");
        }, destroys: true);

    private Task EndAsync(OpenSession session) => ConfirmAsync(
        $"Sign out {session.Name}",
        [
            $"{session.Name} is signed out on {session.Device} from {session.Address}. Open pages accept no further action.",
            "Other sessions and API keys are not affected.",
        ],
        new ApiCall("DELETE", $"/api/v1/sessions/{session.Id}"), "The user can sign in again. To block access, disable the user.",
        async () =>
        {
            if (await Sessions.EndAsync(session.Id, Gone) is not { } ended)
            {
                return "This session has already ended.";
            }

            await Trail.AddAsync(UserName, "session-ended", ended.Name, SessionEndpoints.WordsOf(ended), Gone);
            Snackbar.Tell($"Signed out {ended.Name}");
            return null;
        }, destroys: true);

    private int KeysOf(User user) => keys.Count(k => k.Person == user.Name);

    private async Task<string?> ChangeAsync(User user, string? role, bool? disabled)
    {
        var (changed, refusal) = await Users.ChangeAsync(user.Id, role, null, Gone, disabled);
        return await DoneAsync(changed, refusal, "user-changed", role is not null ? $"role {role}" : disabled == true ? "disabled" : "enabled", $"Updated {user.Name}");
    }

    private async Task<string?> DoneAsync(User? user, string? refusal, string action, string detail, string done)
    {
        if (user is null)
        {
            return refusal ?? "This user no longer exists.";
        }

        await Trail.AddAsync(UserName, action, user.Name, detail, Gone);
        Snackbar.Tell(done);
        return null;
    }

    private async Task ConfirmAsync(string verb, IReadOnlyList<string> happens, ApiCall call, string undo, Func<Task<string?>> act, bool destroys)
    {
        var parameters = new DialogParameters<ReasonDialog>
        {
            { x => x.Verb, verb }, { x => x.Happens, happens }, { x => x.Clients, "No impact. Redis clients do not use console accounts." }, { x => x.Undo, undo }, { x => x.Call, call }, { x => x.AsksReason, false },
            { x => x.IsDestructive, destroys }, { x => x.Do, _ => act() },
        };
        var dialog = await Dialogs.ShowAsync<ReasonDialog>(verb, parameters, DialogLook.Form);
        await dialog.Result;
        await ReloadAsync();
    }

    private async Task NewKeyAsync()
    {
        var dialog = await Dialogs.ShowAsync<KeyDialog>("New API key", new DialogParameters<KeyDialog> { { x => x.MaxDays, Limits.MaxKeyDays }, { x => x.Base, Navigation.BaseUri.TrimEnd('/') }, { x => x.Do, CreateKeyAsync } }, DialogLook.Form);
        await dialog.Result;
        await ReloadAsync();
    }

    private async Task<(string? Secret, string? Refusal)> CreateKeyAsync(string name, string role, int days, IReadOnlyList<string> scopes)
    {
        var (key, secret) = await Keys.CreateAsync(name, role, scopes, UserName, TimeSpan.FromDays(days), null, Gone);
        if (key is null)
        {
            return (null, ApiKeyStore.Taken(UserName, name));
        }

        await Trail.AddAsync(UserName, "key-created", key.Name, ApiKeyStore.WordsOf(key), Gone);
        return (secret, null);
    }

    private async Task RevokeAsync(ApiKey key)
    {
        var parameters = new DialogParameters<ReasonDialog>
        {
            { x => x.Verb, $"Revoke {key.Name}" },
            { x => x.Happens, [$"The key {key.Name} is deleted.", "Requests that use it get 401 at once."] },
            { x => x.Clients, key.LastUsedAt is { } used ? $"The key was last used {Zone.Age(used, Real)}. Anything that uses it needs a new key." : "The key was never used." },
            { x => x.Undo, "This cannot be undone. Create a new key instead." },
            { x => x.Call, new ApiCall("DELETE", $"/api/v1/tokens/{key.Id}") },
            { x => x.Do, reason => RevokeForAsync(key, reason) },
        };
        var dialog = await Dialogs.ShowAsync<ReasonDialog>($"Revoke {key.Name}", parameters, DialogLook.Form);
        await dialog.Result;
        await ReloadAsync();
    }

    private async Task<string?> RevokeForAsync(ApiKey key, string reason)
    {
        if (!await Keys.RevokeAsync(key.Id, Gone))
        {
            return $"The key {key.Name} no longer exists.";
        }

        await Trail.AddAsync(UserName, "key-revoked", key.Name, reason, Gone);
        Snackbar.Tell($"Revoked {key.Name}");
        return null;
    }
}
