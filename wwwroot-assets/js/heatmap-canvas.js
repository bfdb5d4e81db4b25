// The heatmap's frame: its elements, fetching, and drawing on three stacked canvases. What pointer and keys do is in heatmap-reading.js and heatmap.js.
import { dayAndClock } from "./time-axis.js";
import { nodeColour, nodeColours, onTheme } from "./tokens.js";
import { decode, mediaType, noData } from "./heatmap-frame.js";
import { gutter, hotShare, layout } from "./heatmap-layout.js";
import { drawCells, drawFurniture, drawLegend } from "./heatmap-draw.js";
import { drawOverlay } from "./heatmap-overlay.js";

// Milliseconds after which an answer is not waited for any more.
const patience = 60000;

export const make = (tag, name, parent) => parent.appendChild(Object.assign(document.createElement(tag), { className: name }));

// "427@1766221200000,3@…": the cells that the address names.
const pinsOf = (view) => (view.pins ?? "").split(",").filter(Boolean).map((pin) => ({ segment: +pin.split("@")[0], ms: +pin.split("@")[1] }));

export class HeatmapCanvas {
  constructor(element, page, options) {
    Object.assign(this, { element, page, view: options, labels: options.hotSpots, pins: pinsOf(options), told: "", telling: 0, cell: null, brush: null, pending: 0, wheel: null });
    this.build();
    this.observer = new ResizeObserver(() => this.onResize());
    this.observer.observe(this.map);
    this.stopTheme = onTheme(() => this.redraw());
    this.onVisible = () => { if (!document.hidden) this.fetch(); };
    document.addEventListener("visibilitychange", this.onVisible);
    this.timer = setInterval(() => this.fetch(), 10000);
  }

  build() {
    const head = make("div", "hm-head", this.element);
    this.title = make("span", "hm-title", head);
    this.legend = make("canvas", "hm-legend", head);
    this.unit = make("span", "hm-unit", head);
    make("span", "grow", head);
    const label = make("label", "hm-brightness", head);
    label.append("Brightness");
    this.slider = make("input", "", label);
    Object.assign(this.slider, { type: "range", min: -6, max: 6, step: 1, value: this.view.brightness });
    this.sliderValue = make("output", "", label);
    this.nodes = make("span", "hm-nodes", head);
    this.map = make("div", "hm-map", this.element);
    this.map.tabIndex = 0;
    this.map.setAttribute("role", "application");
    this.map.setAttribute("aria-roledescription", "heatmap");
    this.cells = make("canvas", "hm-cells", this.map);
    this.furniture = make("canvas", "hm-layer", this.map);
    this.overlay = make("canvas", "hm-layer", this.map);
    this.changes = make("div", "hm-changes", this.map);
    this.tip = make("div", "hm-tip", this.map);
    this.tip.hidden = true;
    this.bar = make("div", "hm-bar", this.map);
    this.bar.hidden = true;
    this.message = make("div", "hm-message loading", this.map);
    this.message.textContent = "Loading the heatmap";
    this.spoken = make("div", "sr-only", this.element);
    this.spoken.setAttribute("aria-live", "polite");
    this.slider.addEventListener("input", () => this.setBrightness(+this.slider.value));
    this.slider.addEventListener("dblclick", () => this.setBrightness(0));
    this.map.addEventListener("pointermove", (e) => this.onMove(e));
    this.map.addEventListener("pointerdown", (e) => this.onDown(e));
    this.map.addEventListener("pointerup", (e) => this.onUp(e));
    this.map.addEventListener("pointerleave", () => { if (!this.drag) this.leave(); });
    this.map.addEventListener("dblclick", () => {
      clearTimeout(this.opening);
      this.page.invokeMethodAsync("ZoomOut");
    });
    this.map.addEventListener("wheel", (e) => this.onWheel(e), { passive: false });
    this.map.addEventListener("keydown", (e) => this.onKey(e));
    this.map.addEventListener("blur", () => this.leave());
  }

  // Shows another view: { query, brightness, zoom: {t0, t1} or null, brushing, title }.
  show(view) {
    const same = this.view.query === view.query;
    const selects = same && view.brushing && this.view.brushing;
    this.view = view;
    // Pins that the server has not been told of yet are newer than its own.
    if (!this.telling) this.pins = pinsOf(view);
    this.slider.value = view.brightness;
    if (!selects) {
      this.bar.hidden = true;
      this.brush = this.corner0 = null;
    }

    if (!same) this.etag = null;
    this.fetch();
    this.redraw();
  }

  // The page's text for each hot spot: [{shard, text, brief}]. A frame is older than the page, so it only says where to draw them.
  label(hotSpots) {
    this.labels = hotSpots;
    if (!this.place || this.queued) return;
    this.times = drawFurniture(this.furniture, this.frame, this.place, this.hotSpots());
    this.map.setAttribute("aria-label", this.summary());
    if (!this.tip.hidden) this.showTip();
  }

  hotSpots() {
    const { marks, shard, first } = this.frame;
    const ofShards = marks.rows !== "Shards" ? [] : marks.limits.flatMap(({ row, over }) => over.filter((run) => run.column1 >= first - 1)
      .slice(0, 1).map((run) => ({ ...run, row0: row, row1: row, shard: this.shardName(shard[row]) })));
    return [...marks.hot, ...ofShards].flatMap((spot) => this.labels.filter((label) => label.shard === spot.shard).map((label) => ({ ...spot, ...label })));
  }

  // The cluster says that there is something newer.
  refresh() {
    const wait = 2000 - (performance.now() - (this.fetched ?? -1e9));
    if (wait <= 0) this.fetch();
    else if (!this.later) this.later = setTimeout(() => { this.later = null; this.fetch(); }, wait);
  }

  async fetch() {
    if (document.hidden || !this.map.clientHeight) return;
    const place = Math.max(40, Math.floor((this.map.clientHeight - gutter.top - gutter.bottom) * (1 - hotShare) * (window.devicePixelRatio || 1)));
    const url = `${document.baseURI.replace(/\/$/, "")}/api/v1/heatmap${this.view.query}${this.view.query ? "&" : "?"}height=${Math.min(2048, place)}`;
    // What is under way is not given up for something newer of the same view: where an answer takes longer than the next change, none would ever come.
    if (this.asking === url && performance.now() - this.fetched < patience) return void (this.again = true);
    this.fetched = performance.now();
    this.abort?.abort();
    const abort = this.abort = new AbortController();
    this.asking = url;
    const headers = { Accept: mediaType };
    const held = this.etag && this.url === url ? this.frame : null;
    if (held) headers["If-None-Match"] = this.etag;
    this.url = url;
    try {
      // Of a view that is shown already only the columns that changed are asked for.
      const answer = await fetch(held ? `${url}&after=${held.id}` : url, { headers, signal: abort.signal, cache: "no-store" });
      if (answer.status === 304) return;
      if (!answer.ok) throw new Error((await answer.json().catch(() => null))?.detail ?? `The server returned HTTP ${answer.status}.`);
      const frame = decode(await answer.arrayBuffer(), held);
      this.etag = frame ? answer.headers.get("ETag") : null;
      if (!frame) {
        this.asking = null;
        return this.fetch();
      }
      this.frame = frame;
      this.message.hidden = true;
      this.redraw();
    } catch (error) {
      if (error.name === "AbortError") return;
      this.etag = null;
      this.fail(error.message);
    } finally {
      if (this.abort === abort) this.ended();
    }
  }

  ended() {
    this.asking = null;
    if (this.again) this.refresh();
    this.again = false;
  }

  fail(text) {
    this.message.hidden = false;
    this.message.classList.remove("loading");
    this.message.replaceChildren(Object.assign(document.createElement("p"), { textContent: text }));
    const retry = make("button", "btn", this.message);
    retry.textContent = "Retry";
    retry.onclick = () => this.fetch();
  }

  onResize() {
    this.redraw();
    clearTimeout(this.resized);
    this.resized = setTimeout(() => this.fetch(), 200);
  }

  redraw() {
    if (this.queued || !this.frame) return;
    this.queued = requestAnimationFrame(() => { this.queued = 0; this.draw(); });
  }

  draw() {
    const { frame, view } = this;
    this.place = layout(frame, this.map.clientWidth, this.map.clientHeight, view.zoom, this.place?.hotSegments);
    this.title.textContent = `${frame.marks.metric} per ${{ Segments: frame.marks.hasPrimaries ? "slot range" : "segment", Shards: frame.marks.hasPrimaries ? "primary" : "shard", Nodes: "node" }[frame.marks.rows]}`;
    this.unit.textContent = frame.marks.unit !== "mcore" ? frame.marks.unit : frame.marks.capacity ? `% of a ${frame.marks.hasPrimaries ? "primary" : "node"}` : "millicores";
    this.sliderValue.textContent = view.brightness > 0 ? `+${view.brightness}` : view.brightness < 0 ? `−${-view.brightness}` : "0";
    this.nodes.replaceChildren(...this.nodeNames(frame));
    drawLegend(this.legend, frame, view.brightness);
    drawCells(this.cells, frame, this.place, view.brightness);
    this.times = drawFurniture(this.furniture, frame, this.place, this.hotSpots());
    this.follow();
    this.placePins();
    this.placeChanges();
    this.drawTop();
    this.map.setAttribute("aria-label", this.summary());
    this.element.dataset.rows = frame.marks.rows;
    this.element.dataset.sequence = frame.sequence;
    this.element.dataset.known = frame.cells.some((code) => code !== noData) ? 1 : 0;
  }

  // Where nodes share a colour a list of them explains nothing: the cell under the pointer names its node.
  nodeNames({ marks, leader }) {
    const nodes = [...marks.nodes.entries()].filter(([i]) => !marks.hasPrimaries || leader.includes(i));
    if (nodes.length > nodeColours) return ["Hover to see the node"];
    return nodes.map(([i, node]) => {
      const item = document.createElement("span");
      make("i", "dot", item).style.background = nodeColour(i);
      item.append(node.name);
      return item;
    });
  }

  summary() {
    const { frame } = this;
    const hot = this.labels.map((label) => label.text);
    return `${this.title.textContent}, ${frame.rows} rows, from ${dayAndClock(frame.start[0] ?? frame.now)} to ${dayAndClock((frame.start.at(-1) ?? frame.now) + (frame.span.at(-1) ?? 0) * 1000)}. ${hot.length ? hot.join(". ") : "No hot spots"}. Use the arrow keys to read cells, Enter to open a row, B and then Space to select, and T to show a table.`;
  }

  drawTop() {
    if (!this.frame || !this.place) return;
    const words = this.cell && { time: this.timeWords(this.cell.c), row: String(this.rowWord(this.cell.r)) };
    drawOverlay(this.overlay, this.frame, this.place, { cell: this.cell, pins: this.pinned ?? [], brush: this.brush, words, times: this.times });
  }

  dispose() {
    for (const timer of [this.timer, this.later, this.resized, this.hovering, this.wheeling, this.brightening, this.telling, this.opening]) clearTimeout(timer);
    this.again = false;
    this.abort?.abort();
    this.observer.disconnect();
    this.stopTheme();
    document.removeEventListener("visibilitychange", this.onVisible);
    this.element.replaceChildren();
  }
}
