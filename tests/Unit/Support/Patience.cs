namespace ShardConsole.Unit.Support;

/// <summary>How long a test waits for what is certain to come. It only guards against hanging: a busy machine may let a thread stand still for long.</summary>
internal static class Patience
{
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
}
