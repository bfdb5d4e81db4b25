// ShardConsole.DotNetApps SCENARIO PORT STOP_FILE. bench/Bench/Apps/ScenarioRun.cs describes the protocol.
using System.Reflection;
using Microsoft.AspNetCore.DataProtection.StackExchangeRedis;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using ShardConsole.DotNetApps;
using StackExchange.Redis;

if (args is not [var name, var port, var stopFile])
{
    var libraries = new[] { typeof(ConnectionMultiplexer), typeof(RedisCache), typeof(RedisXmlRepository) }.Select(type => type.Assembly)
        .Select(a => (a.GetName().Name, Version: a.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion))
        .Select(a => $"{a.Name} {a.Version?.Split('+')[0]}");
    Console.WriteLine($".NET {Environment.Version}, {string.Join(", ", libraries)}");
    return;
}

var scenarios = new Scenarios($"127.0.0.1:{port}", $"{{{name}}}", stopFile);
Console.WriteLine("ok " + await (name switch
{
    "stackexchange-strings" => scenarios.StringsAsync(),
    "stackexchange-lock" => scenarios.LockAsync(),
    "aspnet-cache" => scenarios.DistributedCacheAsync(),
    "aspnet-data-protection" => scenarios.DataProtectionAsync(),
    _ => throw new ArgumentException($"There is no scenario {name}."),
}));
