using Microsoft.AspNetCore.Identity;
using Microsoft.Extensions.Options;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.Unit.Support;

internal static class QuickPasswords
{
    /// <summary>The real algorithm with few iterations. The default takes a tenth of a second for each password.</summary>
    public static readonly IPasswordHasher<UserRow> Hasher =
        new PasswordHasher<UserRow>(Options.Create(new PasswordHasherOptions { IterationCount = 10 }));
}
