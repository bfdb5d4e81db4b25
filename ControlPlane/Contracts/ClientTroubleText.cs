namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The sentences about a <see cref="ClientTrouble"/> that the console, the command line and incidents share.</summary>
internal static class ClientTroubleText
{
    public static string Title(PolicyHold hold) => hold.Trouble.Kind == ClientTroubleKind.Redirects
        ? $"Clients do not follow the moves of plan {hold.Plan[..4]}" : $"Clients have failed since plan {hold.Plan[..4]}";

    public static string Of(ClientTrouble trouble)
    {
        var what = trouble.Kind == ClientTroubleKind.Redirects ? "Redirects" : "Errors";
        var code = trouble.Code is null ? "" : $" and with {trouble.Code}";
        return $"{what} rose from {Show.Number(trouble.UsualPerSecond)} to {Show.Number(trouble.PerSecond)} a second with the moves, "
            + $"mostly on {trouble.Node}{code}, and did not fade. {Consequence(trouble)}";
    }

    private static string Consequence(ClientTrouble trouble) => trouble switch
    {
        { AcknowledgedBy: { } user } => $"{user} has acknowledged that.",
        { EndedAt: not null } => "They have ended.",
        _ => $"{Remedy(trouble)} No policy moves more until they end, or a person acknowledges them on the plan.",
    };

    private static string Remedy(ClientTrouble trouble) => trouble switch
    {
        { Kind: ClientTroubleKind.Redirects } =>
            $"A client keeps asking the former owner{(trouble.Client is { } client ? $": {client.Describe()}" : "")}. "
            + "Its requests may fail. Restart it, or revert the plan.",
        { Code: "NOSCRIPT" } => "Load the clients' scripts on that server with SCRIPT LOAD, or revert the plan.",
        _ => "Read the clients' logs, or revert the plan.",
    };
}
