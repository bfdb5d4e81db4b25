// What was typed and not sent outlives a page that has to be loaded again: after a restart of the server, a session that ended, a view that failed. It is kept for this tab and this person alone; a password, a key or a secret address never is.
const place = "shardconsole.draft";
const patience = 10_000;
const fields = "input, select, textarea, form [aria-pressed]";
const typed = new Map(); // field → where it stands
const forms = new Map(); // what pages hold beside their fields
const notice = document.getElementById("kept-draft");
const before = take();
let waiting = before?.fields ?? []; // typed then, and not in its field again
let isLate = false;

const person = () => document.querySelector(".account b")?.textContent ?? "";
const dialogs = () => [...document.querySelectorAll(".mud-dialog")];
const titleOf = (dialog) => dialog?.querySelector(".mud-dialog-title")?.textContent.trim() ?? "";
const isOneOfSeveral = (field) => field.type === "radio" || field.hasAttribute("aria-pressed");
const isTick = (field) => field.type === "checkbox" || isOneOfSeveral(field);
const isOn = (field) => field.checked ?? field.getAttribute("aria-pressed") === "true";

// What a person reads beside the field, without what stands in it.
function labelOf(field) {
  const label = field.getAttribute("aria-label") ?? [...(field.labels ?? [])].map((of) => {
    const words = of.cloneNode(true);
    words.querySelectorAll(fields).forEach((inner) => inner.remove());
    return words.textContent;
  }).join(" ");
  return (label || field.textContent).replace(/\s+/g, " ").trim();
}

// Its dialog, its label, and which one it is of those with the same label.
function whereIs(field) {
  const dialog = field.closest(".mud-dialog");
  const label = labelOf(field);
  return { dialog: titleOf(dialog), label, nth: sameIn(dialog ?? document.querySelector("main"), label).indexOf(field) };
}

const sameIn = (root, label) => (root ? [...root.querySelectorAll(fields)].filter((field) => labelOf(field) === label) : []);

const find = (was) => sameIn(was.dialog ? dialogs().find((dialog) => titleOf(dialog) === was.dialog) : document.querySelector("main"), was.label)[was.nth];

function onTyped(e) {
  const field = e.target instanceof Element && e.target.closest(fields);
  if (!field || field.matches("[type=password], [type=search], [data-secret]") || !field.closest(".mud-dialog, main")) return;
  typed.delete(field);
  typed.set(field, { ...whereIs(field), who: person() });
}

// A dialog that was closed and a page that was left have no draft. Where the whole console is gone, the session is over, and what was typed stays.
function forget() {
  if (!document.querySelector(".shell")) return;
  for (const field of typed.keys()) if (!field.isConnected) typed.delete(field);
  for (const [name, form] of forms) if (form.path !== location.pathname) forms.delete(name);
}

function keep() {
  const left = before?.path === location.pathname ? [...waiting] : [];
  for (const [field, then] of typed) {
    if (isOneOfSeveral(field) && !isOn(field)) continue;
    const was = field.isConnected ? { ...then, ...whereIs(field) } : then;
    if (field.type !== "file") left.push(isTick(field) ? { ...was, on: isOn(field) } : { ...was, value: field.value });
    else if (field.files.length > 0) left.push({ ...was, file: field.files[0].name });
  }
  if (left.length + forms.size === 0) return;
  try {
    sessionStorage.setItem(place, JSON.stringify({ path: location.pathname, fields: left, forms: Object.fromEntries(forms) }));
  } catch { /* A private window, or one that is full, keeps nothing. */ }
}

function take() {
  try {
    const draft = JSON.parse(sessionStorage.getItem(place));
    sessionStorage.removeItem(place);
    return draft?.path === location.pathname ? draft : null;
  } catch {
    return null;
  }
}

// Puts back what has its field again. One may bring another into being, as "weekly" does the day of the week, so this follows every change of the page.
function fill() {
  if (!before || !person()) return;
  waiting = waiting.filter((was) => was.who === person());
  const here = before.path === location.pathname ? waiting : [];
  for (const was of here.filter((one) => !one.file)) {
    const field = find(was);
    if (!field || field.disabled) continue;
    waiting = waiting.filter((one) => one !== was);
    if (isTick(field) ? isOn(field) === was.on : field.value === was.value) continue;
    if (field.hasAttribute("aria-pressed")) {
      field.click();
      continue;
    }
    if (isTick(field)) field.checked = was.on; else field.value = was.value;
    for (const event of ["input", "change"]) field.dispatchEvent(new Event(event, { bubbles: true }));
  }
  tell(here.filter((was) => waiting.includes(was)));
}

// What waits for its dialog, or has no field any more, is told and can be copied.
function tell(left) {
  const names = [...new Set(left.filter((was) => was.dialog).map((was) => `“${was.dialog}”`))].join(" and ");
  const files = left.filter((was) => was.file).map((was) => was.file).join(", ");
  const lost = isLate ? left.filter((was) => !was.dialog && !was.file).map((was) => was.label).join(", ") : "";
  const text = [
    names && `The page was reloaded. Your input in ${names} is kept: reopen the dialog to continue.`,
    files && `${files} was not uploaded. Select the file again.`,
    lost && `The page was reloaded, and this input could not be restored: ${lost}.`,
  ].filter(Boolean).join(" ");
  const words = notice.querySelector("span");
  if (words.textContent !== text) words.textContent = text;
  notice.hidden = text === "";
}

const asText = () => waiting.map((was) => `${was.label}: ${was.file ?? was.value ?? (was.on ? "yes" : "no")}`).join("\n");

// For what a page holds beside its fields; null: nothing any more.
export function keepForm(name, text) {
  if (text === null) forms.delete(name); else forms.set(name, { path: location.pathname, who: person(), text });
}

// What the page held when it was loaded again, once; null: nothing.
export function keptForm(name) {
  const form = before?.forms[name];
  delete before?.forms[name];
  return form?.who === person() ? form.text : null;
}

notice.querySelector("[data-copy]").addEventListener("click", async (e) => { e.target.textContent = await window.shardConsole.copy(asText()) ? "Copied" : "The browser blocked copying"; });
notice.querySelector("[data-forget]").addEventListener("click", () => { waiting = []; tell([]); });
for (const event of ["input", "change", "click"]) document.addEventListener(event, (e) => { if (event !== "click" || e.target.closest?.("form [aria-pressed]")) onTyped(e); });
document.addEventListener("submit", (e) => { if (e.target.matches(".signout")) { typed.clear(); forms.clear(); waiting = []; } });
addEventListener("pagehide", keep);
new MutationObserver(() => { forget(); fill(); }).observe(document.body, { childList: true, subtree: true });
if (before) setTimeout(() => { isLate = true; fill(); }, patience);
