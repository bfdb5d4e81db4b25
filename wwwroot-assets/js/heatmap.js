// The heatmap as a page uses it: pins, brush, zoom and keys over what can be read and drawn. One instance per element.
import { dayAndClock, duration, span } from "./time-axis.js";
import { noData } from "./heatmap-frame.js";
import { columnEnd, columnStart, find, timeToX } from "./heatmap-layout.js";
import { short } from "./chart-numbers.js";
import { slotWords } from "./heatmap-slots.js";
import { causeWords, changeWords, groupChanges, planName } from "./heatmap-changes.js";
import { make } from "./heatmap-canvas.js";
import { HeatmapReading } from "./heatmap-reading.js";

const markWidth = 24;
const mostPlanLinks = 4;
const planUrl = (plan) => `plans/${encodeURIComponent(plan)}`;

export function create(element, page, options) { return new Heatmap(element, page, options); }

class Heatmap extends HeatmapReading {
  // Marks are elements, so that they work as links and by keyboard. They are reused, or a refresh would take the focus away.
  placeChanges() {
    const { frame, place } = this;
    const groups = groupChanges(frame.marks.changes, (mark) => timeToX(frame, place, mark.at), markWidth);
    const unused = new Map([...this.changes.children].map((item) => [item.dataset.key, item]));
    for (const group of groups) {
      const tag = group.plans.length === 1 ? "a" : "button";
      const key = `${tag}${group.at}`;
      const item = unused.get(key) ?? make(tag, "hm-change", this.changes);
      unused.delete(key);
      item.dataset.key = key;
      item.classList.toggle("moved", group.segments > 0 || group.plans.length > 0);
      item.title = item.ariaLabel = `${dayAndClock(group.at)}: ${changeWords(group, frame.marks.hasPrimaries)} (${causeWords(group)})`;
      Object.assign(item.style, { left: `${place.plot.x + group.x - markWidth / 2}px`, top: `${place.lane.y}px` });
      if (tag === "a") item.href = planUrl(group.plans[0]);
      else item.onclick = () => this.showChanges(group, item.title);
    }
    for (const item of unused.values()) item.remove();
  }

  showChanges(group, title) {
    const [t0, t1] = [columnStart(this.frame, group.column), columnEnd(this.frame, group.lastColumn)];
    this.unselect();
    this.bar.replaceChildren();
    make("b", "", this.bar).textContent = title;
    for (const plan of group.plans.slice(0, mostPlanLinks)) {
      Object.assign(make("a", "btn", this.bar), { href: planUrl(plan), textContent: planName(plan) });
    }
    this.barButton("Zoom", () => this.zoomTo(2 * t0 - t1, 2 * t1 - t0, this.range().s0, this.range().s1));
    this.barButton("Close", () => {});
    this.bar.hidden = false;
    this.bar.querySelector(".btn").focus();
  }

  barButton(text, action, name = "btn") {
    const item = make("button", name, this.bar);
    item.type = "button";
    item.textContent = text;
    item.onclick = () => { this.unselect(); action(); };
  }

  // A pin names a segment. A shard's or node's row has a negative number instead, since its segments change.
  pinKey(r) {
    const { marks, segment, shard, leader } = this.frame;
    return { Segments: segment[r], Shards: -shard[r], Nodes: -1 - leader[r] }[marks.rows];
  }

  // A segment that has moved can be in several rows. The one with load at that time is meant.
  pinnedCell({ segment, ms }) {
    const { frame } = this;
    const c = this.columnOf(ms);
    const all = [...frame.segment.keys()];
    const named = all.filter((r) => this.pinKey(r) === segment);
    const rows = named.length > 0 ? named : all.filter((r) => this.rowSegments(r).includes(segment));
    return { c, r: rows.find((r) => frame.cells[c * frame.rows + r] > 0) ?? rows[0] ?? -1 };
  }

  placePins() {
    this.pinned = this.pins.map((pin) => this.pinnedCell(pin)).filter((p) => p.r >= 0 && p.c >= 0);
    // Pins of a link are told once, when there is something to read at them.
    const names = this.pins.map((p) => `${p.segment}@${p.ms}`).join(",");
    clearTimeout(this.telling);
    this.telling = 0;
    if (names === this.told || (names && this.pinned.length === 0)) return;
    // Not before a second press could make it a double click: that one zooms out, and its presses pin and unpin.
    this.telling = setTimeout(() => {
      this.telling = 0;
      this.told = names;
      this.page.invokeMethodAsync("Pinned", names, names ? this.comparison() : "");
    }, 300);
  }

  columnOf(ms) {
    for (let c = this.frame.columns - 1; c >= 0; c--) if (columnStart(this.frame, c) <= ms) return ms < columnEnd(this.frame, c) ? c : -1;
    return -1;
  }

  pin(cell) {
    const segment = this.pinKey(cell.r);
    const ms = columnStart(this.frame, cell.c);
    const already = this.pins.findIndex((p) => p.segment === segment && p.ms === ms);
    if (already >= 0) this.pins.splice(already, 1);
    else this.pins = [...this.pins.slice(-1), { segment, ms }];
    this.placePins();
    this.drawTop();
  }

  // What is pinned; with two pins also how the second compares with the first.
  comparison() {
    const [a, b] = this.pinned.map((p) => this.facts(p).v);
    return this.pinned.map((p) => this.pinWords(p)).join(" · ") + (a > 0 && Number.isFinite(b) ? ` · ratio ${short(b / a)}` : "");
  }

  pinWords(cell) {
    const { frame } = this;
    const { code, v, band, segment } = this.facts(cell);
    const row = frame.marks.rows === "Segments" ? frame.marks.hasPrimaries ? `slots ${slotWords(frame.marks, segment)}` : `segment ${segment}` : this.rowWord(cell.r);
    return `${row}, ${span(columnStart(frame, cell.c), (columnEnd(frame, cell.c) - columnStart(frame, cell.c)) / 1000)}: ${code === noData ? "no data" : this.amount(v)}${band ? ` (${this.interval(band)})` : ""}`;
  }

  unpin() {
    this.pins = [];
    this.placePins();
    this.drawTop();
  }

  onDown(e) {
    if (e.button !== 0 || !this.place || e.target !== this.overlay) return;
    const cell = this.at(e);
    if (cell.c < 0 || cell.r < 0) return;
    this.drag = { from: cell, x: e.clientX, y: e.clientY, pan: Boolean(this.view.zoom) && !e.shiftKey && !this.view.brushing };
    this.map.setPointerCapture(e.pointerId);
  }

  clampCell(cell, e) {
    const box = this.map.getBoundingClientRect();
    const { plot } = this.place;
    const x = Math.max(0, Math.min(plot.w - 1, e.clientX - box.left - plot.x));
    const y = Math.max(0, Math.min(plot.h - 1, e.clientY - box.top - plot.y));
    return { c: find(this.place.X, x), r: find(this.place.Y, y) };
  }

  onDrag(_, e) {
    if (Math.hypot(e.clientX - this.drag.x, e.clientY - this.drag.y) < 4) return;
    this.drag.moved = true;
    this.tip.hidden = true;
    if (this.drag.pan) return;
    this.cell = null;
    this.brushTo(this.drag.from, this.clampCell(null, e));
  }

  brushTo(from, to) {
    this.brush = { c0: Math.min(from.c, to.c), c1: Math.max(from.c, to.c), r0: Math.min(from.r, to.r), r1: Math.max(from.r, to.r) };
    this.drawTop();
  }

  // At once, not when the server has answered: the next key is already meant for it.
  selecting(on) {
    this.view.brushing = on;
    if (!on) this.unselect();
    this.page.invokeMethodAsync("Selecting", on);
  }

  // The selection by keys: the first press sets a corner, the arrows draw from it, the second one ends it.
  corner(cell) {
    if (this.brush) return this.showBar();
    this.corner0 = cell;
    this.brushTo(cell, cell);
    this.spoken.textContent = "Selection started. Use the arrow keys to extend it and Space to finish.";
  }

  unselect() {
    const held = this.bar.contains(document.activeElement);
    this.bar.hidden = true;
    this.brush = this.corner0 = null;
    if (held) this.map.focus({ preventScroll: true });
    this.drawTop();
  }

  // One plan at a time, however often the key is pressed or how long it is held.
  async planFor(segments) {
    if (!this.view.canPlan || this.planning || segments.length === 0) return;
    this.planning = true;
    try {
      await this.page.invokeMethodAsync("PlanFor", [...segments]);
    } finally {
      this.planning = false;
    }
  }

  onUp(e) {
    const { drag } = this;
    this.drag = null;
    if (!drag) return;
    if (!drag.moved) return e.shiftKey ? this.pin(drag.from) : this.open(drag.from.r);
    if (!drag.pan) return this.showBar();
    const { t0, t1 } = this.view.zoom;
    const shift = ((drag.x - e.clientX) / this.place.plot.w) * (t1 - t0);
    this.zoomTo(t0 + shift, t1 + shift, this.range().s0, this.range().s1);
  }

  // A shard's or node's row opens its segments, and a segment's row its drawer. A zoomed view first waits for a double click.
  open(r) {
    const { marks, segment, shard, leader } = this.frame;
    const node = marks.nodes[leader[r]]?.name;
    const call = { Segments: ["Open", segment[r]], Shards: ["OpenRow", shard[r], null], Nodes: ["OpenRow", 0, node] };
    clearTimeout(this.opening);
    this.opening = setTimeout(() => this.page.invokeMethodAsync(...call[marks.rows]), this.view.zoom ? 300 : 0);
  }

  range() {
    const { zoom } = this.view;
    return { s0: zoom?.s0 ?? 0, s1: zoom?.s1 ?? -1 };
  }

  brushed() {
    const { c0, c1, r0, r1 } = this.brush;
    const segments = [...new Set(this.frame.segments.slice(this.frame.firstOf[r0], this.frame.firstOf[r1 + 1]))];
    // A range of today's segments would cut a part out of a shard's past.
    const range = this.frame.marks.rows === "Segments" ? { s0: Math.min(...segments), s1: Math.max(...segments) } : this.range();
    return { segments, t0: columnStart(this.frame, c0), t1: columnEnd(this.frame, c1), ...range };
  }

  showBar() {
    if (!this.brush) return;
    const chosen = this.brushed();
    this.bar.replaceChildren();
    make("b", "", this.bar).textContent = `${chosen.segments.length} ${this.frame.marks.hasPrimaries ? "slot range" : "segment"}${chosen.segments.length === 1 ? "" : "s"} · ${duration((chosen.t1 - chosen.t0) / 1000)}`;
    const button = this.barButton.bind(this);
    button("Zoom", () => this.zoomTo(chosen.t0, chosen.t1, chosen.s0, chosen.s1), "btn filled");
    button("Details", () => this.page.invokeMethodAsync("OpenAll", chosen.segments));
    if (this.view.canPlan && chosen.segments.length > 0) {
      button("Create plan", () => this.planFor(chosen.segments));
      button("Move to…", () => this.page.invokeMethodAsync("MoveTo", chosen.segments));
    }
    button("Copy IDs", () => navigator.clipboard?.writeText(chosen.segments.join(" ")));
    button("Cancel", () => {});
    this.bar.hidden = false;
    this.bar.querySelector("button").focus();
  }

  zoomTo(t0, t1, s0, s1) { this.page.invokeMethodAsync("ZoomTo", Math.round(t0), Math.round(t1), s0, s1); }

  onWheel(e) {
    if (!this.place || !this.frame || this.frame.columns === 0) return;
    const cell = this.at(e);
    if (cell.c < 0 || cell.r < 0) return;
    e.preventDefault();
    const delta = e.deltaY || e.deltaX;
    const full = { t0: this.frame.start[0], t1: this.frame.start.at(-1) + this.frame.span.at(-1) * 1000 };
    this.wheel ??= { ...(this.view.zoom ?? full), s: [...this.rowRange()] };
    const k = delta > 0 ? 1.25 : 0.8;
    if (e.shiftKey) {
      const about = this.frame.segment[cell.r];
      const total = this.frame.marks.segments - 1;
      this.wheel.s = [Math.max(0, Math.round(about - (about - this.wheel.s[0]) * k)), Math.min(total, Math.round(about + (this.wheel.s[1] - about) * k))];
    } else {
      const about = columnStart(this.frame, cell.c);
      this.wheel.t0 = about - (about - this.wheel.t0) * k;
      this.wheel.t1 = about + (this.wheel.t1 - about) * k;
    }
    clearTimeout(this.wheeling);
    this.wheeling = setTimeout(() => {
      const w = this.wheel;
      this.wheel = null;
      if (w.t1 - w.t0 >= 60000) this.zoomTo(w.t0, w.t1, w.s[0], w.s[1] >= this.frame.marks.segments - 1 ? -1 : w.s[1]);
    }, 160);
  }

  rowRange() {
    const { s0, s1 } = this.range();
    return [s0, s1 < 0 ? this.frame.marks.segments - 1 : s1];
  }

  // ---- keys

  onKey(e) {
    if (e.key === "Escape" && this.bar.contains(e.target)) {
      e.preventDefault();
      e.stopPropagation();
      return this.unselect();
    }

    if (!this.frame || e.ctrlKey || e.metaKey || e.altKey || e.target !== this.map) return;
    const { frame } = this;
    const cell = this.cell ?? { c: Math.min(frame.first, frame.columns - 1), r: 0 };
    const by = e.shiftKey ? 10 : 1;
    const go = (c, r) => this.moveTo({ c: Math.max(0, Math.min(frame.columns - 1, c)), r: Math.max(0, Math.min(frame.rows - 1, r)) });
    const actions = {
      ArrowLeft: () => go(cell.c - by, cell.r), ArrowRight: () => go(cell.c + by, cell.r),
      ArrowUp: () => go(cell.c, cell.r - by), ArrowDown: () => go(cell.c, cell.r + by),
      Home: () => go(0, cell.r), End: () => go(frame.columns - 1, cell.r),
      n: () => go(frame.first, cell.r), h: () => this.nextHotSpot(), " ": () => (this.view.brushing ? this.corner(cell) : this.pin(cell)),
      Enter: () => (this.brush ? this.showBar() : this.open(cell.r)),
      p: () => this.planFor(this.brush ? this.brushed().segments : this.rowSegments(cell.r)),
      "+": () => this.keyZoom(cell, 0.5), "-": () => this.keyZoom(cell, 2), 0: () => this.page.invokeMethodAsync("ResetZoom"),
      b: () => this.selecting(!this.view.brushing),
      "[": () => this.setBrightness(this.view.brightness - 1), "]": () => this.setBrightness(this.view.brightness + 1),
      Escape: () => { if (this.brush) this.unselect(); else this.unpin(); this.leave(); },
    };
    if (!actions[e.key]) return;
    e.preventDefault();
    e.stopPropagation();
    actions[e.key]();
  }

  moveTo(cell) {
    this.pointer = null;
    this.setCell(cell);
    if (this.corner0 && this.brush) this.brushTo(this.corner0, cell);
    this.showTip();
    this.speak(cell);
  }

  nextHotSpot() {
    const hot = this.hotSpots();
    if (hot.length === 0) return void (this.spoken.textContent = "No hot spots in this view.");
    this.spot = ((this.spot ?? -1) + 1) % hot.length;
    const spot = hot[this.spot];
    this.moveTo({ c: (spot.column0 + spot.column1) >> 1, r: (spot.row0 + spot.row1) >> 1 });
  }

  keyZoom(cell, k) {
    const full = { t0: this.frame.start[0], t1: this.frame.start.at(-1) + this.frame.span.at(-1) * 1000 };
    const { t0, t1 } = this.view.zoom ?? full;
    const about = columnStart(this.frame, cell.c);
    this.zoomTo(about - (about - t0) * k, about + (t1 - about) * k, this.range().s0, this.range().s1);
  }

  setBrightness(b) {
    this.view.brightness = Math.max(-6, Math.min(6, b));
    this.slider.value = this.view.brightness;
    this.redraw();
    clearTimeout(this.brightening);
    this.brightening = setTimeout(() => this.page.invokeMethodAsync("Brightened", this.view.brightness), 400);
  }
}
