using ShardConsole.ControlPlane.Hosting;

return await CommandLine.RunAsync(args, Console.Error);
