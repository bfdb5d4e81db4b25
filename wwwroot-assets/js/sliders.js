// Chromium fires no "change" if a slider moves away under the pressed pointer, as it does when a live page updates.
// The server would then keep the old value while the slider shows the new one.
let unsent = null;

addEventListener("input", (e) => { if (e.target.type === "range") unsent = e.target; }, true);
addEventListener("change", (e) => { if (e.target === unsent) unsent = null; }, true);

// After the browser's own "change", if there is one.
addEventListener("pointerup", () => setTimeout(() => unsent?.dispatchEvent(new Event("change", { bubbles: true }))), true);
