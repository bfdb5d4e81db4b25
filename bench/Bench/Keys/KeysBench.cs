using System.CommandLine;
using System.Globalization;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Bench;

/// <summary>Shows how a node's restart, checkpoint and migration grow with its keys, beside Valkey 9.</summary>
internal static class KeysBench
{
    private const int Growth = 10;
    private static readonly TimeProvider Time = TimeProvider.System;

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var keys = Given.Whole("--keys", 10_000_000, "Keys of 100 bytes in the larger run; the smaller has a tenth", least: 1_000_000);
        var only = Given.Only("One system alone", "nodes", "valkey");
        var command = new Command("keys", "Restart, checkpoint and move with 1 and 10 million keys, beside Valkey.") { keys, only };
        command.SetAction((given, _) => RunAsync(given.GetValue(keys), given.GetValue(only)));
        return command;
    }

    private static async Task<int> RunAsync(int keys, string? only)
    {
        var valkey = Engine.Installed.FirstOrDefault(engine => engine is { IsValkey: true, MigratesAtomically: true });
        if (Peer.Missing("redis-cli").Count > 0 || (valkey is null && only != "nodes"))
        {
            Console.WriteLine($"missing: redis-cli (Debian package redis-tools), or {Valkey.Install}");
            return 1;
        }

        if (HostSystem.IsLinux && Environment.ProcessorCount > 1)
        {
            // The servers have the first core.
            using var self = System.Diagnostics.Process.GetCurrentProcess();
            self.ProcessorAffinity = (1 << Math.Min(Environment.ProcessorCount, 30)) - 2;
        }

        Console.WriteLine($"{"",-12}{"keys",10}  {"",-12}{"seconds",8}{"MB after",10}{"MB peak",9}");
        var ours = only == "valkey" ? null : await MeasureBothAsync("nodes", () => new NodeSubject(), keys);
        var theirs = only == "nodes" ? null : await MeasureBothAsync(valkey!.Name, () => new EngineSubject(valkey), keys);
        var (small, large) = (ours ?? theirs)!.Value;
        var fields = large.SelectMany((step, i) => new[]
        {
            Field($"{step.Name}_s", step.Seconds),
            Field($"{step.Name}_growth", step.Seconds / small[i].Seconds),
            only is null ? Field($"{step.Name}_ratio", theirs!.Value.Large[i].Seconds / step.Seconds) : null,
        }).OfType<string>();
        Console.WriteLine($"RESULT keys {string.Join(' ', fields)}");
        return 0;
    }

    private static async Task<(List<Step> Small, List<Step> Large)?> MeasureBothAsync(string name, Func<IKeysSubject> start, int keys) =>
        (await MeasureAsync(name, start, keys / Growth), await MeasureAsync(name, start, keys));

    private static async Task<List<Step>> MeasureAsync(string name, Func<IKeysSubject> start, int keys)
    {
        using var subject = start();
        await subject.StartAsync();
        List<Step> steps = [];
        void Note(string step, double seconds, Peer server)
        {
            var (now, peak) = server.Megabytes();
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture, $"{name,-12}{keys,10}  {step,-12}{seconds,8:0.00}{now,10:0}{peak,9:0}"));
            steps.Add(new Step(step, seconds));

            // Resets the peak: proc(5).
            File.WriteAllText($"/proc/{server.Id}/clear_refs", "5");
        }

        var began = Time.GetTimestamp();
        var samples = await KeyFill.RunAsync(subject.Port, keys);
        Note("fill", Time.GetElapsedTime(began).TotalSeconds, subject.Source);
        Note("replay", await RestartAsync(subject, samples[0], keys), subject.Source);
        Note("checkpoint", await subject.CheckpointAsync(samples, KeyFill.Value), subject.Source);
        Note("restart", await RestartAsync(subject, samples[0], keys), subject.Source);
        Note("move", await subject.MoveAsync(), subject.Target);

        // An engine deletes the keys that it has given away in the background.
        RedisClient.WaitFor(subject.Port, "DBSIZE", $":{keys - KeyCount(subject.TargetPort)}", Time, TimeSpan.FromMinutes(1));
        return steps;
    }

    private static async Task<double> RestartAsync(IKeysSubject subject, string key, int keys)
    {
        await subject.SettleAsync();
        var began = Time.GetTimestamp();
        subject.Restart(key, KeyFill.Value);
        var seconds = Time.GetElapsedTime(began).TotalSeconds;
        return KeyCount(subject.Port) is var found && found == keys
            ? seconds
            : throw new InvalidOperationException($"The restarted server has {found} of {keys} keys.");
    }

    private static string Field(string name, double value) => string.Create(CultureInfo.InvariantCulture, $"{name}={value:0.00}");

    private static int KeyCount(int port) => int.Parse(Peer.Run("redis-cli", ["-p", $"{port}", "DBSIZE"]), CultureInfo.InvariantCulture);

    private sealed record Step(string Name, double Seconds);
}
