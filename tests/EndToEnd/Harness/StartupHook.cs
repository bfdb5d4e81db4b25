using System.Reflection;
using System.Text.Json;
using ShardConsole.EndToEnd.Harness;

/// <summary>
/// Runs inside a <see cref="ReusableProcess"/>: calls the program's entry point once for each line of standard input.
/// The runtime requires this name and no namespace.
/// </summary>
internal static class StartupHook
{
    public static void Initialize()
    {
        Environment.SetEnvironmentVariable(ReusableProcess.HookVariable, null);
        var main = Assembly.GetEntryAssembly()!.EntryPoint!;
        var code = 0;
        while (Console.In.ReadLine() is { } line)
        {
            using var run = JsonDocument.Parse(line);
            string[] arguments = [.. run.RootElement.GetProperty("arguments").EnumerateArray().Select(word => word.GetString()!)];
            var variables = run.RootElement.GetProperty("variables").EnumerateObject().ToList();
            variables.ForEach(variable => Environment.SetEnvironmentVariable(variable.Name, variable.Value.GetString()));
            Environment.ExitCode = 0;
            code = (int)main.Invoke(null, BindingFlags.DoNotWrapExceptions, null, [arguments], null)!;
            variables.ForEach(variable => Environment.SetEnvironmentVariable(variable.Name, null));
            Console.WriteLine($"{ReusableProcess.Returned}{code}");
        }

        Environment.Exit(code);
    }
}
