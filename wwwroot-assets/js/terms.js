// Shows a term's definition (Controls/Term.razor) on hover, focus or tap. The tooltip is a popover, so that no table or card clips it.
const tip = document.getElementById("term-tip");
const controls = "a[href], button, summary, [role=button], [role=tab], [aria-hidden=true]";
const margin = 8;
let shown = null;

const termAt = (target) => (target instanceof Element ? target.closest(".term") : null);

function show(term) {
  shown = term;
  tip.togglePopover(term !== null);
  if (!term) return;
  tip.firstElementChild.textContent = term.getAttribute("aria-description");
  tip.style.left = "0";
  const [at, size] = [term.getBoundingClientRect(), tip.getBoundingClientRect()];
  const fitsBelow = at.bottom + size.height + 2 * margin <= innerHeight;
  tip.style.left = `${Math.max(margin, Math.min(at.left, document.documentElement.clientWidth - size.width - margin))}px`;
  tip.style.top = `${fitsBelow ? at.bottom + margin : at.top - size.height - margin}px`;
}

function onFocus({ target }) {
  if (termAt(target)) return show(termAt(target));
  if (target.matches(controls) && target.matches(":focus-visible")) show(target.querySelector(".term"));
}

// Escape on a focused term dismisses only the tooltip, not the dialog around it.
function onKey(e) {
  if (e.key !== "Escape" || !shown) return;
  if (shown === document.activeElement) e.stopImmediatePropagation();
  show(null);
}

// A term inside a link or button gets no tab stop, since controls must not nest. Its definition shows while that control has the focus.
function onPageChange() {
  for (const term of document.querySelectorAll(".term:not([tabindex])")) if (!term.closest(controls)) term.tabIndex = 0;
  if (shown && !shown.isConnected) show(null);
}

document.addEventListener("pointerover", (e) => { if (termAt(e.target) || shown !== document.activeElement) show(termAt(e.target)); });
document.addEventListener("focusin", onFocus);
document.addEventListener("focusout", (e) => { if (e.target.contains(shown)) show(null); });
addEventListener("keydown", onKey, true);
addEventListener("scroll", () => { if (shown) show(shown); }, true);
new MutationObserver(onPageChange).observe(document.body, { childList: true, subtree: true });
onPageChange();
