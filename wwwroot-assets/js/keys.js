// Single keys and sequences ("g h"), off inside inputs. The layout decides what they mean.
const kept = "shardconsole.single-keys";
let page = null;
let singles = read();
let before = "";
let forget = 0;
let trail = [];

function read() {
  try { return localStorage.getItem(kept) !== "off"; } catch { return true; }
}

// Keys without Ctrl can be switched off: speech input and stray fingers press them unasked.
export const hasSingles = () => singles;

export function setSingles(on) {
  singles = on;
  try { localStorage.setItem(kept, on ? "on" : "off"); } catch { /* private window: the choice lasts as long as the page */ }
}

const typing = (target) => target instanceof Element && (target.closest("input, textarea, select, [contenteditable], .mud-dialog") !== null);

// Arrows, Home and End inside an open menu.
function inMenu(e) {
  const items = [...e.target.closest('[role="menu"]').querySelectorAll('[role^="menuitem"]')];
  const at = items.indexOf(document.activeElement);
  const to = { ArrowDown: at + 1, ArrowUp: at < 0 ? items.length - 1 : at - 1, Home: 0, End: items.length - 1 }[e.key];
  if (to === undefined || items.length === 0) return;
  e.preventDefault();
  items[(to + items.length) % items.length].focus();
}

// Left and right along a row of tabs: the next one is shown at once.
function inTabs(e, list) {
  const tabs = [...list.querySelectorAll('[role="tab"]')];
  const tab = tabs[(tabs.indexOf(e.target) + (e.key === "ArrowRight" ? 1 : -1) + tabs.length) % tabs.length];
  e.preventDefault();
  tab.focus();
  tab.click();
}

function onEscape(e) {
  if (e.key !== "Escape" || e.isComposing || document.querySelector(":popover-open")) return;
  if (topDialog()) return closeDialog(e);
  const close = !typing(e.target) && document.querySelector('.segment-drawer [aria-label="Close"]');
  if (!close) return;
  e.preventDefault();
  e.stopPropagation();
  close.click();
}

const dialogs = ".mud-dialog, .halt-pop";
const topDialog = () => [...document.querySelectorAll(dialogs)].at(-1);

// What Tab reaches in a dialog, in its order.
const stops = (dialog) => [...dialog.querySelectorAll('a[href], button, input, select, textarea, summary, [tabindex="0"]')].filter(e => !e.disabled && e.checkVisibility());

// From the last control of a dialog on to its first one: the page behind it is out of reach. The library's guards ask the server for that, and a quick hand is past them before it answers.
function onTab(e) {
  const dialog = e.key === "Tab" && topDialog();
  if (!dialog) return;
  const all = stops(dialog);
  const at = all.indexOf(document.activeElement);
  if (at >= 0 && at !== (e.shiftKey ? 0 : all.length - 1)) return;
  e.preventDefault();
  all.at(e.shiftKey ? -1 : 0)?.focus();
}

// Where a dialog begins: at what it names, else at its first field.
const begin = (dialog) => (dialog.querySelector("[data-first]") ?? stops(dialog).find(e => !e.matches(".mud-button-close, .term")) ?? dialog).focus();

// Who opened a dialog or a form goes on in it.
const met = new WeakSet();
function meet() {
  for (const place of [topDialog(), ...document.querySelectorAll("main [data-first]")]) {
    if (!place || met.has(place)) continue;
    met.add(place);
    place.querySelectorAll(".mud-focus-trap > .fixed").forEach(guard => { guard.tabIndex = -1; });
    // Opened by a key after a field had been left: going back into that field would type the next keys into it.
    const content = document.getElementById("content");
    if (content && document.activeElement === document.body && trail.at(-1)?.matches("input, textarea, select")) trail.push(content);
    if (place.matches(dialogs)) begin(place); else place.focus();
  }
}

// A menu opens on its present choice, else on its first item.
function onToggle(e) {
  if (e.newState === "open" && e.target.matches('[role="menu"]') && !e.target.contains(document.activeElement)) e.target.querySelector('[role^="menuitem"]')?.focus();
}

// Where the focus has been, the newest last.
function onFocus(e) {
  trail = [...trail.filter(was => was !== e.target && was.isConnected), e.target].slice(-100);
}

// What had the focus is gone, and the next Tab would begin at the top. An open dialog keeps it; a closed dialog or drawer gives it back to where it was before, anything else to the page.
const watch = new MutationObserver(() => {
  meet();
  const gone = trail.at(-1);
  if (!gone || gone.isConnected || document.activeElement !== document.body) return;
  trail = trail.filter(was => was.isConnected);
  const dialog = topDialog();
  const back = trail.findLast(was => !dialog || dialog.contains(was));
  if (dialog) return back ? back.focus() : begin(dialog);
  if (gone.closest(`${dialogs}, .segment-drawer`)) back?.focus({ preventScroll: true });
  if (document.activeElement === document.body) document.getElementById("content")?.focus({ preventScroll: true });
});

function onKey(e) {
  const tabs = e.target instanceof Element && e.target.closest('[role="tablist"]');
  if (tabs && (e.key === "ArrowRight" || e.key === "ArrowLeft")) return inTabs(e, tabs);
  if (e.target instanceof Element && e.target.closest('[role="menu"]')) return inMenu(e);
  if ((e.ctrlKey || e.metaKey) && e.key.toLowerCase() === "k") return search(e);
  if (e.key === "Enter" && e.target instanceof Element && e.target.matches("tr[tabindex]")) return e.target.click();
  if (!singles || e.ctrlKey || e.metaKey || e.altKey || typing(e.target) || e.defaultPrevented) return;
  if (e.key === "/") return search(e);
  if (e.key === "j" || e.key === "k") return moveRow(e.key === "j" ? 1 : -1);
  const pick = e.key === "x" && document.activeElement?.closest("tr")?.querySelector('input[type="checkbox"]');
  if (pick) return pick.click();
  if (e.key.length !== 1) return;
  clearTimeout(forget);
  if (before === "g") {
    before = "";
    return page.invokeMethodAsync("OnKey", `g ${e.key}`);
  }
  if (e.key === "g") {
    before = "g";
    forget = setTimeout(() => { before = ""; }, 1200);
    return;
  }
  page.invokeMethodAsync("OnKey", e.key);
}

// A dialog hears its own keys only once it has the focus and its listener stands, some moments after it is seen. Here it hears Escape at once; an open menu in it goes first.
function closeDialog(e) {
  const close = topDialog()?.querySelector(".mud-button-close");
  if (!close) return;
  e.preventDefault();
  e.stopPropagation();
  close.click();
}

function search(e) {
  e.preventDefault();
  const field = document.querySelector(".search input");
  field?.focus();
  field?.select();
}

function moveRow(by) {
  const rows = [...document.querySelectorAll("main table.grid tbody tr[tabindex], main .mud-table-body tr")];
  if (rows.length === 0) return;
  const at = rows.indexOf(document.activeElement);
  const row = rows[Math.max(0, Math.min(rows.length - 1, at + by))];
  row.tabIndex = -1;
  row.focus();
}

// The first link of the page: the address stays, the focus goes.
function onClick(e) {
  if (!(e.target instanceof Element)) return;
  if (!e.target.closest(".skip")) return;
  e.preventDefault();
  e.stopPropagation();
  document.getElementById("content")?.focus();
}

export function start(layout) {
  page = layout;
  document.addEventListener("click", onClick, true);
  document.addEventListener("keydown", onEscape, true);
  document.addEventListener("keydown", onTab, true);
  document.addEventListener("keydown", onKey);
  document.addEventListener("focusin", onFocus);
  document.addEventListener("toggle", onToggle, true);
  watch.observe(document.body, { childList: true, subtree: true });
}

export function stop() {
  document.removeEventListener("keydown", onEscape, true);
  document.removeEventListener("keydown", onTab, true);
  document.removeEventListener("keydown", onKey);
  document.removeEventListener("focusin", onFocus);
  document.removeEventListener("toggle", onToggle, true);
  watch.disconnect();
  document.removeEventListener("click", onClick, true);
}
