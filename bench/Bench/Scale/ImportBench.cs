using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using System.Text.Unicode;
using static System.FormattableString;

namespace ShardConsole.Bench.Scale;

/// <summary>Pipes generated query logs of growing length into "shardconsole import", to show how its time and memory grow.</summary>
internal static class ImportBench
{
    private const int MaxLineBytes = 64;
    private const int Clients = 200;

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var millions = new Option<int[]>("--millions")
        {
            Description = "Lengths of the logs, in millions of lines",
            DefaultValueFactory = _ => [1, 10],
            AllowMultipleArgumentsPerToken = true,
        };
        millions.Validators.Add(given =>
        {
            if (given.Tokens.FirstOrDefault(t => int.TryParse(t.Value, out var count) && count < 1) is { } wrong)
            {
                given.AddError($"--millions {wrong.Value} is less than 1.");
            }
        });
        var segments = Given.Whole("--segments", 16384, "Segments of the cluster", least: 64);
        var days = Given.Whole("--days", 7, "Days that each log spans");
        var program = ControlPlaneBench.ProgramOption();
        var command = new Command("import", "Time and memory of importing query logs of growing length.")
        {
            millions, segments, days, program,
        };
        command.SetAction(given =>
            Run(given.GetValue(program)!, given.GetValue(millions)!, given.GetValue(segments), given.GetValue(days)));
        return command;
    }

    private static void Run(string program, int[] millions, int segments, int days)
    {
        Console.WriteLine($"{"million lines",14}{"elapsed s",12}{"CPU s",10}{"CPU µs a line",16}{"peak MB",10}{"database MB",14}");
        var result = Invariant($"RESULT import segments={segments} days={days}");
        foreach (var count in millions)
        {
            var folder = Path.Combine(Peer.Folder, "import");
            var (elapsed, cpu, peak) = Import(program, folder, count * 1_000_000L, segments, days);
            var stored = new DirectoryInfo(folder).GetFiles("control-plane.db").Sum(file => file.Length) / 1e6;
            Directory.Delete(folder, recursive: true);
            Console.WriteLine(Invariant($"{count,14}{elapsed,12:0.0}{cpu,10:0.0}{cpu / count,16:0.00}{peak,10:0}{stored,14:0}"));
            result += Invariant($" s_{count}m={elapsed:0.0} cpu_s_{count}m={cpu:0.0} peak_mb_{count}m={peak:0}");
        }

        Console.WriteLine(result);
    }

    private static (double Elapsed, double Cpu, double PeakMegabytes) Import(
        string program, string folder, long lines, int segments, int days)
    {
        var started = TimeProvider.System.GetTimestamp();
        var start = new ProcessStartInfo("dotnet", [program, "import", "/dev/stdin", "--data", folder, "--segments", $"{segments}"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        _ = Task.Run(() => Generate(process.StandardInput.BaseStream, lines, days));

        // Both are gone once the process has ended.
        double cpu = 0, peak = 0;
        while (!process.WaitForExit(100))
        {
            try
            {
                process.Refresh();
                (cpu, peak) = (process.TotalProcessorTime.TotalSeconds, Math.Max(peak, process.PeakWorkingSet64 / 1e6));
            }
            catch (Exception e) when (e is InvalidOperationException or System.ComponentModel.Win32Exception)
            {
                // It ended just now.
            }
        }

        return output.Result.StartsWith(Invariant($"{lines} rows imported"), StringComparison.Ordinal)
            ? (TimeProvider.System.GetElapsedTime(started).TotalSeconds, cpu, peak)
            : throw new InvalidOperationException($"The import of {lines} lines failed: {output.Result}{errors.Result}");
    }

    // Zipf-distributed keys out of 16 million, and one write in ten.
    private static void Generate(Stream into, long lines, int days)
    {
        using (into)
        {
            var (random, buffer, length) = (new Random(1), new byte[1 << 16], 0);
            var startMs = TimeProvider.System.GetUtcNow().AddDays(-days).ToUnixTimeMilliseconds();
            into.Write("timestamp,key,op,client\n"u8);
            for (long line = 0; line < lines; line++)
            {
                var (at, key) = (startMs + (long)((double)line / lines * days * 86_400_000), (int)Math.Pow(2, 24 * random.NextDouble()));
                var operation = line % 10 == 0 ? "SET" : "GET";
                var (free, client) = (buffer.AsMemory(length), line % Clients);
                Utf8.TryWrite(free.Span, CultureInfo.InvariantCulture, $"{at},user:{key},{operation},c{client}\n", out var written);
                length += written;
                if (length > buffer.Length - MaxLineBytes || line == lines - 1)
                {
                    into.Write(buffer, 0, length);
                    length = 0;
                }
            }
        }
    }
}
