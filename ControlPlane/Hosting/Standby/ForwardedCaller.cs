using System.Net;
using System.Security.Cryptography;
using System.Text;

namespace ShardConsole.ControlPlane.Hosting.Standby;

/// <summary>
/// Carries the peer's address and scheme from a standby to the active instance, which then treats the request as if the peer had
/// connected to it. The lease's token proves the sender. X-Forwarded-* pass unchanged, and count only if that peer is a trusted proxy.
/// </summary>
internal static class ForwardedCaller
{
    /// <summary>"TOKEN SCHEME ADDRESS". Instances of different versions exchange it, so fields may only be appended.</summary>
    public const string Header = "X-ShardConsole-Forwarded";

    public static bool IsForwarded(HttpContext http) => http.Request.Headers.ContainsKey(Header);

    public static string Describe(HttpContext http, string token) => $"{token} {http.Request.Scheme} {http.Connection.RemoteIpAddress}";

    /// <summary>False, with nothing changed, if the header lacks this token.</summary>
    public static bool TryRestore(HttpContext http, string token)
    {
        if (http.Request.Headers[Header].ToString().Split(' ') is not [var sent, var scheme and ("http" or "https"), .. var rest]
            || !CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(sent), Encoding.UTF8.GetBytes(token)))
        {
            return false;
        }

        http.Request.Headers.Remove(Header);
        http.Request.Scheme = scheme;
        http.Connection.RemoteIpAddress = IPAddress.TryParse(rest.FirstOrDefault(), out var peer) ? peer : null;
        return true;
    }
}
