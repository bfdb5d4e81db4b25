using ShardConsole.ControlPlane.Hosting;

using var encoding = Utf8Console.MaybeEnable();
return await CommandLine.RunAsync(args, Console.Error);
