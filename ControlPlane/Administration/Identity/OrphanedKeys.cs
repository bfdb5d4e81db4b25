using ShardConsole.ControlPlane.Administration.Audit;

namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>Revokes the stored keys whose owner is gone. They are refused anyway, but would be listed as valid.</summary>
internal sealed partial class OrphanedKeys(ApiKeyStore keys, UserStore users, AuditTrail audit, ILogger<OrphanedKeys> log)
{
    public async Task RevokeAsync(CancellationToken cancellation)
    {
        var stored = await keys.ListAsync(cancellation);
        var owners = await users.ListAsync(cancellation);
        foreach (var key in stored.Where(key => !owners.Any(owner => KeyOwnership.Owns(owner, key))))
        {
            await keys.RevokeAsync(key.Id, cancellation);
            await audit.AddAsync("system", "key-revoked", key.Name, $"its owner {key.Person} was removed", cancellation);
            LogRevoked(log, key.Name, key.Person);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Revoked the API key {Name}, because its owner {Owner} was removed")]
    private static partial void LogRevoked(ILogger logger, string name, string owner);
}
