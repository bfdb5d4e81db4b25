using System.Text.RegularExpressions;

namespace ShardConsole.ControlPlane.Load.Prometheus.Core;

/// <summary>The PromQL for each signal. It joins no series by role, since such a join fails across a restart.</summary>
internal static partial class ExporterQueries
{
    private const string Server = "namespace, pod, instance";

    /// <summary>The selector with its braces; null if it is not a list of label matchers.</summary>
    public static string? Selector(string text) => (text.StartsWith('{') ? text : $"{{{text}}}") is var braced && Matchers().IsMatch(braced)
        ? braced : null;

    public static string Current(string selector) => $"redis_instance_info{selector}";

    public static string Of(Signal signal, string selector)
    {
        // irate covers a scrape interval of up to five minutes, and the first step after a gap.
        string Rate(string name) => $"(rate(redis_{name}{selector}[5m]) or irate(redis_{name}{selector}[11m]))";
        string Cpu(string thread) => $"({Rate($"cpu_user{thread}_seconds_total")} + {Rate($"cpu_sys{thread}_seconds_total")})";

        return signal switch
        {
            Signal.Info => $"max by ({Server}, role) ({Current(selector)})",
            Signal.ClusterSize => $"max(redis_cluster_size{selector})",
            Signal.Cpu => $"1000 * max by ({Server}) ({Cpu("_main_thread")} or {Cpu("")})",
            Signal.ActiveTime => $"1000 * max by ({Server}) {Rate("active_time_main_thread_seconds_total")}",
            Signal.IoThreads => $"max by ({Server}) (redis_io_threads_active{selector})",
            Signal.BytesIn => $"max by ({Server}) {Rate("net_input_bytes_total")}",
            Signal.BytesOut => $"max by ({Server}) {Rate("net_output_bytes_total")}",
            Signal.Memory => $"max by ({Server}) (redis_memory_used_bytes{selector})",
            _ => $"max by ({Server}) (redis_db_keys{selector})",
        };
    }

    [GeneratedRegex(
        """^\{(\s*[a-zA-Z_]\w*\s*(=|!=|=~|!~)\s*("([^"\\\n]|\\.)*"|'([^'\\\n]|\\.)*')\s*,?)*\s*\}\z""",
        RegexOptions.NonBacktracking)]
    private static partial Regex Matchers();
}
