namespace ShardConsole.ControlPlane.Contracts;

/// <summary>What a connection says of itself in CLIENT LIST. A part that it has not set is empty.</summary>
/// <param name="Library">With its version.</param>
internal sealed record ClientIdentity(string Name, string User, string Library, string Host);

/// <summary>The connections of one application that are behind a cause.</summary>
/// <param name="Client">With the host that has the largest part.</param>
/// <param name="Hosts">The number of hosts that they come from.</param>
/// <param name="Share">Of the cause, 0..1; an estimate.</param>
internal sealed record NamedClient(ClientIdentity Client, int Hosts, int Connections, double Share)
{
    /// <summary>"billing (user app, ioredis 5.11.0, 12 connections from 10.0.0.7 and 2 other hosts)".</summary>
    public string Describe()
    {
        var others = Hosts > 1 ? $" and {Show.Of(Hosts - 1, "other host")}" : "";
        var user = Client.User.Length > 0 ? $"user {Client.User}" : "";
        string[] parts = [user, Client.Library, $"{Show.Of(Connections, "connection")} from {Client.Host}{others}"];
        return $"{(Client.Name.Length > 0 ? Client.Name : "an unnamed client")} ({string.Join(", ", parts.Where(p => p.Length > 0))})";
    }

    /// <summary>A sentence that names clients, with a space before it; empty without any.</summary>
    /// <param name="lead">The words before the names, such as "Sent by".</param>
    public static string Sentence(string lead, IReadOnlyList<NamedClient>? clients) =>
        clients is [_, ..] ? $" {lead} {string.Join(" and ", clients.Select(client => client.Describe()))}." : "";
}

/// <summary>The clients behind one cause on a server, the largest first.</summary>
/// <param name="Cause">A command, a name of <see cref="CommandLoad"/>, or one of the constants here.</param>
internal sealed record BlamedClients(string Cause, IReadOnlyList<NamedClient> Clients)
{
    public const string OpenConnections = "(open-connections)", Buffers = "(buffers)";
}
