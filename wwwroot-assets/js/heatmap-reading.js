// Reading the heatmap: the cell under pointer or cursor, its facts, its words and the tip beside it.
import { firstSlot, limitName, rowName, shownUnit, slotWords, sourceOf } from "./heatmap-slots.js";
import { causeWords, changeWords } from "./heatmap-changes.js";
import { clock, span } from "./time-axis.js";
import { nodeColour, ramp, token } from "./tokens.js";
import { colours, exactly, noData } from "./heatmap-frame.js";
import { columnEnd, columnStart, find } from "./heatmap-layout.js";
import { quantity } from "./chart-numbers.js";
import { HeatmapCanvas, make } from "./heatmap-canvas.js";

export class HeatmapReading extends HeatmapCanvas {
  timeWords(c) {
    const { frame } = this;
    return frame.span[c] <= 60 ? clock(frame.start[c]) : `${clock(columnStart(frame, c))}–${clock(columnEnd(frame, c))}`;
  }

  rowWord(r) {
    const { marks, segment, shard, leader } = this.frame;
    if (marks.rows === "Nodes" || (marks.rows === "Shards" && marks.hasPrimaries)) return marks.nodes[leader[r]]?.name ?? "none";
    if (marks.rows === "Shards") return this.shardName(shard[r]);
    return marks.order === "Keyspace" || marks.hasPrimaries ? firstSlot(marks, segment[r]) : segment[r];
  }

  shardName(shard) { return `s-${String(shard).padStart(2, "0")}`; }

  amount(v) {
    return Number.isFinite(v) ? this.quantity(v).join(" ") : "–";
  }

  quantity(v) {
    const [factor, unit] = shownUnit(this.frame.marks);
    return quantity(v * factor, unit);
  }

  // Both ends in full where their units differ: "800 millicores – 1.2 cores".
  interval(band) {
    const [[low, lowUnit], [high, unit]] = band.map((v) => this.quantity(v));
    return `${low}${lowUnit === unit ? "" : ` ${lowUnit}`} – ${high} ${unit}`;
  }

  at(e) {
    const box = this.map.getBoundingClientRect();
    const { plot, X, Y } = this.place;
    return { c: find(X, e.clientX - box.left - plot.x), r: find(Y, e.clientY - box.top - plot.y) };
  }

  onMove(e) {
    if (!this.place) return;
    this.pointer = { clientX: e.clientX, clientY: e.clientY };
    const cell = this.at(e);
    if (this.drag) return this.onDrag(cell, e);
    const inside = cell.c >= 0 && cell.r >= 0 && (e.target === this.overlay || e.target === this.map);
    if (!inside) return this.leave();
    if (this.cell && this.cell.c === cell.c && this.cell.r === cell.r) return;
    this.setCell(cell);
    clearTimeout(this.hovering);
    this.hovering = setTimeout(() => this.showTip(), 30);
  }

  setCell(cell) {
    this.cell = cell;
    cancelAnimationFrame(this.top);
    this.top = requestAnimationFrame(() => this.drawTop());
  }

  // A newer frame may have moved the columns: what is read stays what is under the pointer.
  follow() {
    if (!this.cell) return;
    if (this.pointer) this.cell = this.at(this.pointer);
    if (this.cell.r < 0 || this.cell.c < 0 || this.cell.r >= this.frame.rows || this.cell.c >= this.frame.columns) this.leave();
    else if (!this.tip.hidden) this.showTip();
  }

  leave() {
    this.pointer = null;
    clearTimeout(this.hovering);
    this.tip.hidden = true;
    if (this.cell) this.setCell(null);
  }

  facts({ c, r }) {
    const { frame } = this;
    const code = frame.cells[c * frame.rows + r];
    const yesterday = this.columnAt(frame.start[c] + (frame.span[c] * 500) - 86400000);
    return {
      code, ...exactly(frame, c, r), segment: frame.segment[r], count: frame.count[r], shard: frame.shard[r], leader: frame.leader[r],
      before: yesterday >= 0 && frame.mode !== 1 ? exactly(frame, yesterday, r).v : NaN,
      spot: this.hotSpots().find((s) => c >= s.column0 && c <= s.column1 && this.shardName(frame.shard[r]) === s.shard),
      move: frame.marks.moved.find((m) => r >= m.row0 && r <= m.row1),
    };
  }

  columnAt(ms) {
    const { frame } = this;
    for (let c = Math.min(frame.first, frame.columns) - 1; c >= 0; c--) {
      if (frame.start[c] <= ms) return ms < frame.start[c] + frame.span[c] * 1000 ? c : -1;
    }
    return -1;
  }

  rowSegments(r) { return this.frame.segments.slice(this.frame.firstOf[r], this.frame.firstOf[r + 1]); }

  // Who carried a cell from before the latest change of the map; null for other cells. The server knows, so the first answer is "…".
  formerOwners({ c, r }) {
    const { frame } = this;
    const ms = frame.start[c] + frame.span[c] * 500;
    if (frame.kind[c] || frame.marks.rows === "Nodes" || (ms >= frame.marks.mapChangedAt && frame.marks.changes.length === 0)) return null;
    const question = [ms, frame.marks.rows === "Segments" ? this.rowSegments(r) : [], frame.shard[r]];
    if (this.former?.key !== String(question)) this.askOwners(question);
    return this.former.text;
  }

  async askOwners(question) {
    const former = this.former = { key: String(question), text: "…" };
    const names = await this.page.invokeMethodAsync("OwnersAt", ...question).catch(() => ["unknown"]);
    former.text = (names.slice(0, 3).join(", ") || "none") + (names.length > 3 ? ` and ${names.length - 3} more` : "");
    if (this.former !== former || !this.cell || this.tip.hidden) return;
    this.showTip();
    if (!this.pointer) this.speak(this.cell);
  }

  speak(cell) {
    const { frame } = this;
    const f = this.facts(cell);
    const node = frame.marks.nodes[f.leader]?.name ?? "no node";
    const owner = this.formerOwners(cell) ?? (frame.marks.hasPrimaries || !f.shard ? node : `${this.shardName(f.shard)} on ${node}`);
    const segment = frame.marks.hasPrimaries ? `Slots ${slotWords(frame.marks, f.segment)}` : `Segment ${f.segment}`;
    const parts = [
      frame.marks.rows === "Segments" && segment,
      owner + (frame.assumed[cell.c] ? " (assumed)" : ""),
      span(columnStart(frame, cell.c), frame.span[cell.c]),
      `${sourceOf(frame, cell.c)} ${f.code === noData ? "no data" : this.amount(f.v)}`,
      f.band && `80 % interval ${this.interval(f.band)}`,
    ];
    this.spoken.textContent = `${parts.filter(Boolean).join(", ")}.`;
  }

  showTip() {
    if (!this.cell || !this.frame) return;
    const { frame, tip } = this;
    const facts = this.facts(this.cell);
    const node = frame.marks.nodes[facts.leader]?.name ?? "none";
    tip.replaceChildren();
    const head = make("div", "hm-tip-head", tip);
    const [red, green, blue] = facts.code === noData ? [0, 0, 0] : this.colourOf(facts.code);
    make("i", "swatch", head).style.background = facts.code === noData ? token("bg") : `rgb(${red},${green},${blue})`;
    make("b", "", head).textContent = facts.code === noData ? "no data" : this.amount(facts.v);
    const kind = make("span", frame.kind[this.cell.c] ? "chip forecast" : "chip", head);
    kind.textContent = sourceOf(frame, this.cell.c);
    const list = make("dl", "", tip);
    const row = (name, text, tone) => {
      make("dt", "", list).textContent = name;
      const dd = make("dd", tone ?? "", list);
      dd.append(text);
      return dd;
    };
    row("Time", span(columnStart(frame, this.cell.c), (columnEnd(frame, this.cell.c) - columnStart(frame, this.cell.c)) / 1000));
    if (facts.band) row("80 % interval", this.interval(facts.band));
    if (Number.isFinite(facts.before)) row("Same time yesterday", this.amount(facts.before));
    if (rowName(frame, this.cell.r)) row("Keys", rowName(frame, this.cell.r));
    if (frame.marks.hasPrimaries) {
      if (frame.marks.rows === "Segments") row("Slots", [...this.rowSegments(this.cell.r)].slice(0, 3).map((s) => slotWords(frame.marks, s)).join(", ") + (facts.count > 3 ? " …" : ""));
    } else if (frame.marks.rows !== "Segments") row("Segments now", String(facts.count));
    else if (facts.count === 1) row("Segment", `${facts.segment} · slots ${slotWords(frame.marks, facts.segment)}`);
    else row("Segments", `${this.listed(this.rowSegments(this.cell.r))} (maximum)`);
    const ownerTitle = frame.marks.hasPrimaries ? "Primary" : "Shard, leader";
    const former = this.formerOwners(this.cell);
    if (former) row(`${ownerTitle} then`, former);
    else {
      const isNode = frame.marks.rows === "Nodes";
      const owner = row(isNode ? "Node" : ownerTitle, isNode || frame.marks.hasPrimaries ? "" : `${this.shardName(facts.shard)} · `);
      make("i", "dot", owner).style.background = nodeColour(facts.leader);
      owner.append(node + (facts.move ? `, moved from ${facts.move.from}` : ""));
    }
    if (frame.assumed[this.cell.c]) row("Shard map", "assumed, not recorded", "warn");
    const limit = frame.marks.limits.find((mark) => mark.row === this.cell.r);
    if (limit && facts.v >= 0) row("Limit", `${this.amount(limit.limit)} (${limitName(frame.marks)})`, facts.v > limit.limit ? "warn" : "");
    const change = frame.marks.changes.find((mark) => mark.column === this.cell.c);
    if (change) row("At this time", `${changeWords(change, frame.marks.hasPrimaries)} (${causeWords(change)})`);
    if (facts.spot) row("Hot spot", facts.spot.brief, "warn");
    const carrier = frame.marks.nodes[facts.leader];
    if (frame.mode === 2 && carrier?.after != null) row(`Peak CPU of ${carrier.name}`, `${Math.round(carrier.before * 100)} → ${Math.round(carrier.after * 100)} %`, "after");
    if (facts.move && frame.marks.plan) row(`Plan ${frame.marks.plan}`, `moves to ${facts.move.to}`, "after");
    const foot = make("div", "hm-tip-foot", tip);
    make("span", "", foot).textContent = "Click to open";
    const keys = make("span", "", foot);
    for (const [key, text] of [["Space", "pin"], ["P", "create plan"]]) {
      make("kbd", "", keys).textContent = key;
      keys.append(` ${text} `);
    }
    tip.hidden = false;
    this.placeTip();
  }

  colourOf(code) {
    this.table = colours(this.frame, ramp(this.frame.mode === 1 ? "error" : "heat"), this.view.brightness, 0);
    const word = this.table[code];
    return [word & 255, (word >> 8) & 255, (word >> 16) & 255];
  }

  // Beside the cell, never over it.
  placeTip() {
    const { plot, X, Y } = this.place;
    const { c, r } = this.cell;
    const [w, h] = [this.tip.offsetWidth, this.tip.offsetHeight];
    const right = plot.x + X[c + 1] + 14;
    const left = plot.x + X[c] - 14 - w;
    const x = right + w < this.place.width ? right : Math.max(0, left);
    const y = Math.max(0, Math.min(this.place.height - h - 4, plot.y + Y[r] + 12));
    this.tip.style.left = `${x}px`;
    this.tip.style.top = `${y}px`;
  }

  listed(segments) {
    const sorted = [...segments].sort((a, b) => a - b);
    const contiguous = sorted.at(-1) - sorted[0] === sorted.length - 1;
    return contiguous && sorted.length > 1 ? `${sorted[0]}–${sorted.at(-1)}` : sorted.slice(0, 4).join(", ") + (sorted.length > 4 ? " …" : "");
  }
}
