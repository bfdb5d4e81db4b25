using Microsoft.Playwright;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>Records what a page sends on its circuit, and can hold back the server's messages, as a slow network would.</summary>
/// <remarks>
/// It runs in the page, and starts afresh with each page load. Playwright's WebSocket routes can reorder a burst of frames, and Blazor
/// stops rendering after a batch that is out of order.
/// </remarks>
internal sealed class CircuitLine
{
    private const string Script = """
        window.circuit = { sent: [], held: null };
        window.WebSocket = class extends WebSocket {
          constructor(...args) {
            super(...args);
            if (!this.url.includes("/_blazor")) return;
            this.addEventListener("message", (event) => {
              if (!circuit.held) return;
              event.stopImmediatePropagation();
              circuit.held.push(() => this.dispatchEvent(new MessageEvent("message", { data: event.data })));
            });
          }

          send(data) {
            circuit.sent.push(typeof data === "string" ? data : new TextDecoder("latin1").decode(data));
            super.send(data);
          }
        };
        """;

    private IPage page = null!;

    /// <summary>Call it before the page is opened.</summary>
    public Task AttachAsync(IPage page)
    {
        this.page = page;
        return page.AddInitScriptAsync(Script);
    }

    public Task HoldAsync() => page.EvaluateAsync("() => { circuit.held ??= []; }");

    /// <summary>Delivers the held messages in their order, and lets later ones pass.</summary>
    public Task ReleaseAsync() =>
        page.EvaluateAsync("() => { const { held } = circuit; circuit.held = null; held.forEach((deliver) => deliver()); }");

    /// <summary>The number of the page's messages that contain the text.</summary>
    public Task<int> SentAsync(string text) =>
        page.EvaluateAsync<int>("(text) => circuit.sent.filter((message) => message.includes(text)).length", text);
}
