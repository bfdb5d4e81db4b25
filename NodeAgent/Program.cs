using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using ShardConsole.NodeAgent.Hosting.Admin;
using ShardConsole.NodeAgent.Hosting.Inspection;
using ShardConsole.NodeAgent.Hosting.Node;
using ShardConsole.NodeAgent.Hosting.Node.Health;
using ShardConsole.NodeAgent.Hosting.Recovery;
using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Membership;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.NodeAgent.Redis.Clients;
using ShardConsole.NodeAgent.Redis.ClientSockets;
using ShardConsole.NodeAgent.Store;
using ShardConsole.NodeAgent.Store.Failpoints;
using ShardConsole.Shared.Startup;

// Before any socket exists: completions run on the thread that polls, which halves the cost of a small request. So nothing may block on such a thread.
Environment.SetEnvironmentVariable("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS", "1");

// Before any thread exists: they inherit it.
_ = ThreadScheduling.PreferBatches();

// On one core the pool would have a single worker. Clients that wait for their own writes are woken there: what a first request to the admin port compiles kept them all waiting for half a second.
ThreadPool.GetMinThreads(out var workers, out var completions);
_ = ThreadPool.SetMinThreads(Math.Max(workers, 4), completions);

if (InspectionCommands.TryRun(args, Console.Out, Console.Error) is { } inspected)
{
    return inspected;
}

if (RecoverCommand.TryRun(args, Console.Out, Console.Error) is { } recovered)
{
    return recovered;
}

if (NodeSettings.TryLoad(Console.Error) is not var (builder, unknownSettings))
{
    return StartupException.ExitCode;
}

var start = NodeOptionsReader.Read(args, Environment.GetEnvironmentVariable, builder.Configuration.GetSection(NodeOptions.Section));
if (start.Answer is { } answer)
{
    return answer();
}

try
{
    var options = start.Options;
    ClientPassword.Unify(options, builder.Configuration);
    List<string> problems = [.. unknownSettings, .. start.Problems, .. NodeExposure.Problems(options)];
    var failpoints = FailpointRule.Parse(Environment.GetEnvironmentVariable("SHARDCONSOLE_FAILPOINT") ?? "", problems);
    NodeStartup.ThrowOn(problems);
    builder.Logging.UseConsoleLog(options.LogFormat, builder.Configuration);
    Failpoint.Arm(failpoints);
    Probe.Attached = ProcessProbe.Open(Environment.GetEnvironmentVariable(ProcessProbe.Variable), options.Data, TimeProvider.System);
    RecoveryFence.ThrowIfSet(options.Data);
    DivergenceFence.ThrowIfSet(options.Data);
    NodeStartup.ThrowOn(PortCheck.Problems(options));
    Rejoin.SetAside(options);

    var certificates = new TlsCertificates(TimeProvider.System);
    var tls = options.TlsCertificate.Length > 0 ? certificates.LoadServer(options.TlsCertificate, options.TlsKey) : null;
    var trust = options.TlsCa.Length > 0 ? certificates.LoadTrust("--tls-ca", options.TlsCa) : null;
    var asked = await KeyRequest.MaybeAsync(options, TimeProvider.System);
    var key = ClusterKey.Load(options);
    using var store = NodeRegistration.OpenStore(options);
    NodeStartup.ThrowOn([.. NodeExposure.BootstrapProblems(options, isMember: store.Identity.ClusterId.Length > 0)]);
    KeyFingerprint.Check(options, key, store.Identity.ClusterId.Length > 0);
    var seen = await TwinCheck.ThrowIfThereIsOneAsync(GossipOptions.From(options, store.Identity.Node, store.Identity.ClusterId, key), GenesisStore.Read(store));
    builder.Services.AddSingleton(LifeMark.Begin(options.Data, seen, (ulong)TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds()));
    builder.Services.AddSingleton(options).AddSingleton(key).AddClusterClock();
    builder.Services.AddLoad(options);
    builder.Services.AddClientProtocol().AddPubSub();
    builder.Services.AddNode(options, store, key, trust);
    builder.Services.AddMigration(options);
    builder.Services.AddAntiEntropy(options);
    builder.Services.AddHealth(certificates);
    builder.Services.ConfigureHttpJsonOptions(json => json.SerializerOptions.TypeInfoResolver = AdminBodies.Default);

    // Waiting for data before a buffer is taken costs a call into the kernel for each batch, a tenth of a pipelined GET; a quiet connection holds a block instead.
    builder.Services.Configure<SocketTransportOptions>(sockets =>
    {
        (sockets.UnsafePreferInlineScheduling, sockets.WaitForDataBeforeAllocatingBuffer) = (true, false);
        sockets.CreateBoundListenSocket = endpoint => KeepAlive.On(SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint));
    });
    var hasOwnTransport = HostSystem.IsLinux && tls is null;
    if (hasOwnTransport)
    {
        builder.Services.AddSingleton<IConnectionListenerFactory, ClientSocketTransport>();
        builder.Services.AddSingleton<IMemoryPoolFactory<byte>, PeerBlocks>();
    }

    builder.WebHost.ConfigureKestrel(kestrel =>
    {
        kestrel.AddServerHeader = false;
        void Secure(ListenOptions listen, bool wanted)
        {
            if (wanted && tls is not null)
            {
                listen.UseHttps(https =>
                {
                    (https.ServerCertificate, https.ServerCertificateChain) = (tls().TargetCertificate, [.. tls().IntermediateCertificates]);
                    https.OnAuthenticate = (_, ssl) => ssl.ServerCertificateContext = tls();
                });
            }
        }

        kestrel.Listen(options.BindAddress, options.AdminPort, listen => Secure(listen, trust is not null));
        kestrel.Listen(hasOwnTransport ? new ClientEndPoint(options.BindAddress, options.ClientPort) : new IPEndPoint(options.BindAddress, options.ClientPort), listen =>
        {
            Secure(listen, wanted: true);
            listen.UseConnectionHandler<ClientConnectionHandler>();
        });
        kestrel.Listen(options.BindAddress, options.PeerPort, listen =>
        {
            Secure(listen, trust is not null);
            listen.UseConnectionHandler<PeerConnectionHandler>();
        });
    });

    await using var node = builder.Build();
    NodeStartup.MaybeSay(node.Logger, asked);
    node.UseAdminRefusals();
    node.MapAdmin();
    node.Services.StartPubSub();
    node.Services.StartScriptExchange();
    node.Services.StartNode();
    using var pidFile = PidFile.Write(options.PidFile);
    await node.RunAsync();
    return Environment.ExitCode;
}
catch (StartupException e)
{
    await Console.Error.WriteLineAsync(e.Message);
    return StartupException.ExitCode;
}
catch (IOException e) when (e.InnerException is Microsoft.AspNetCore.Connections.AddressInUseException)
{
    await Console.Error.WriteLineAsync(e.Message);
    return StartupException.ExitCode;
}
