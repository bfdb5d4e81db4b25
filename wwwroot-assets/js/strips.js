// Shards over time as heat: one row per shard, its name and leader at the left, its peak at the right.
import { placeLabels } from "./chart-labels.js";
import { evenTicks } from "./time-axis.js";
import { fit, isDark, nodeColour, onTheme, ramp, sans, token } from "./tokens.js";

const rowHeight = 24;
const bottom = 26;

// "now" or a time.
const when = (row) => (row.at === "now" ? "now" : `at ${row.at}`);

export function create(place) { return new Strips(place); }

class Strips {
  constructor(place) {
    this.place = place;
    this.canvas = place.appendChild(document.createElement("canvas"));
    this.canvas.setAttribute("role", "img");
    this.links = place.appendChild(document.createElement("div"));
    this.links.className = "strip-links";
    this.observer = new ResizeObserver(() => this.draw());
    this.observer.observe(place);
    this.stop = onTheme(() => this.draw());
  }

  show(model) {
    this.model = model;
    this.canvas.setAttribute("aria-label", model.words);
    this.links.replaceChildren(...(model.plain ? [] : model.rows).map((row) => {
      const link = document.createElement("a");
      link.href = row.link;
      const name = row.node ? `${row.name} on ${row.node}` : row.name;
      link.setAttribute("aria-label", `${name}, peak ${row.peak} ${when(row)}`);
      link.title = `${name}: peak CPU ${row.peak} ${when(row)}`;
      return link;
    }));
    this.draw();
  }

  draw() {
    const { model } = this;
    const width = this.place.clientWidth;
    if (!model || !width) return;
    const phone = width < 420;
    const height = model.rows.length * rowHeight;
    const pen = fit(this.canvas, width, height + bottom);
    pen.font = `700 12px ${sans}`;
    const widest = (names) => Math.ceil(Math.max(0, ...names.map((name) => pen.measureText(name).width)));
    const nodeAt = widest(model.rows.map((row) => row.name)) + 8;
    const left = nodeAt + (phone || model.plain ? 0 : 14 + widest(model.rows.map((row) => row.node)) + 8);
    const peakEnd = width - (phone ? 0 : widest(model.rows.map((row) => row.at)) + 12);
    const [x0, x1] = [left, model.plain ? width : peakEnd - widest(["Peak", ...model.rows.map((row) => row.peak)]) - 12];
    const n = model.times.length;
    const edges = this.edges(x0, x1, n);
    const colours = ramp("heat");
    pen.textBaseline = "middle";
    model.rows.forEach((row, i) => {
      const y = i * rowHeight;
      pen.font = `${row.over ? 700 : 400} 12px ${sans}`;
      pen.fillStyle = token(row.over ? "text" : "text2");
      pen.textAlign = "left";
      pen.fillText(row.name, 0, y + 12);
      if (!phone && !model.plain) {
        pen.fillStyle = nodeColour(row.nodeIndex);
        pen.fillRect(nodeAt, y + 7, 9, 9);
        pen.fillStyle = token("text3");
        pen.fillText(row.node, nodeAt + 14, y + 12);
      }
      for (let c = 0; c < n; c++) {
        // A wide column of the forecast runs over into its neighbours; its own value stands in its middle.
        const span = edges[c + 1] - edges[c];
        const parts = c >= model.firstForecast && span > 6 ? Math.ceil(span / 3) : 1;
        for (let k = 0; k < parts; k++) {
          const at = (k + 0.5) / parts - 0.5;
          const next = row.values[at < 0 ? Math.max(model.firstForecast, c - 1) : Math.min(n - 1, c + 1)];
          const own = row.values[c];
          const v = parts === 1 || own == null || next == null ? own : own + (next - own) * Math.abs(at);
          const part = v == null ? -1 : Math.min(1, v / 1.35);
          const [r, g, b] = part < 0 ? [0, 0, 0] : colours[Math.round(part * 254)];
          pen.fillStyle = part < 0 ? token("bg") : `rgb(${r},${g},${b})`;
          const from = edges[c] + Math.round((span * k) / parts);
          pen.fillRect(from, y + 1, edges[c] + Math.round((span * (k + 1)) / parts) - from, rowHeight - 2);
        }
      }
      if (model.plain) return;
      pen.textAlign = "right";
      pen.font = `${row.over ? 600 : 400} 12px ${sans}`;
      pen.fillStyle = token(row.over ? "warn" : "text2");
      pen.fillText(row.peak, peakEnd, y + 12);
      if (!phone) {
        pen.fillStyle = token("text3");
        pen.font = `400 12px ${sans}`;
        pen.fillText(row.at, width, y + 12);
      }
    });
    const now = edges[Math.min(model.firstForecast, n)];
    if (model.plain) return this.axis(pen, height, width, []);
    pen.fillStyle = token("forecast");
    pen.fillRect(now, height, x1 - now, 2);
    pen.fillStyle = isDark() ? "#FFFFFF" : token("text");
    pen.fillRect(now - 1, 0, 2, height + 4);
    this.axis(pen, height, width, [
      { text: model.nowText, x: now, share: 0.5, bold: true },
      { text: "Peak", x: peakEnd, share: 1 },
      ...(phone ? [] : [{ text: "Time", x: width, share: 1 }]),
    ]);
    [...this.links.children].forEach((link, i) => { link.style.top = `${i * rowHeight}px`; });
  }

  // Forecast steps differ in length: columns are as wide as their time.
  edges(x0, x1, n) {
    const { times } = this.model;
    const last = n > 1 ? times[n - 1] + (times[n - 1] - times[n - 2]) : (times[0] ?? 0) + 1;
    const span = Math.max(1, last - (times[0] ?? 0));
    this.toX = (ms) => x0 + ((ms - times[0]) / span) * (x1 - x0);
    return Array.from({ length: n + 1 }, (_, i) => Math.round(i === n ? x1 : this.toX(times[i])));
  }

  // `fixed` labels win over the ticks. A label's `share` is the part of its width that lies left of its x.
  axis(pen, height, width, fixed) {
    const { times } = this.model;
    if (times.length === 0) return;
    const font = (bold) => `${bold ? 600 : 400} 11px ${sans}`;
    const wanted = [...fixed, ...evenTicks(times[0], times.at(-1), this.toX, 62).map((tick) => ({ ...tick, share: 0.5 }))].map((label) => {
      pen.font = font(label.bold);
      const w = pen.measureText(label.text).width;
      return { ...label, w, h: 1, places: [[label.x - w * label.share, 0]] };
    });
    pen.textAlign = "left";
    for (const label of placeLabels(wanted, { x: 0, y: 0, w: width, h: 1 })) {
      pen.font = font(label.bold);
      pen.fillStyle = token(label.bold ? "text" : "text3");
      pen.fillText(label.text, label.x, height + 15);
    }
  }

  dispose() {
    this.observer.disconnect();
    this.stop();
    this.place.replaceChildren();
  }
}

