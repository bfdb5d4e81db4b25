// The figures of a chart as a table, for those who read them better so. The key T shows all charts of a page like this, and as charts again.
import { dayAndClock } from "./time-axis.js";

// More rows than that nobody reads: of a longer chart every second, third … moment is listed.
const most = 96;
let on = false;

export const asTables = () => on;

// Calls back when the choice changes; answers a function that stops it.
export function onTables(callback) {
  const change = () => callback();
  document.addEventListener("shardconsole:tables", change);
  return () => document.removeEventListener("shardconsole:tables", change);
}

export function toggleTables() {
  on = !on;
  document.dispatchEvent(new Event("shardconsole:tables"));
  return on;
}

// Head and rows of texts: one column for each series and each band.
export function figures(model, write) {
  const known = (v) => (v == null ? "–" : write(v));
  const columns = [
    ...model.series.filter((s) => s.name).map((s) => ({ name: s.name, times: s.times, text: (i) => known(s.values[i]) })),
    ...model.bands.map((b) => ({ name: b.name, times: b.times, text: (i) => (b.low[i] == null ? "–" : `${write(b.low[i])} – ${write(b.high[i])}`) })),
  ];
  const head = [model.categories ? "Category" : "Time", ...columns.map((c) => c.name)];
  if (model.categories) return { head, rows: model.categories.map((name, i) => [name, ...columns.map((c) => c.text(i))]) };
  const times = [...new Set(columns.flatMap((c) => c.times))].sort((a, b) => a - b);
  const places = columns.map((c) => new Map(c.times.map((t, i) => [t, i])));
  const step = Math.ceil(times.length / most);
  const rows = times.filter((_, i) => i % step === 0).map((t) => [dayAndClock(t), ...columns.map((c, k) => (places[k].has(t) ? c.text(places[k].get(t)) : ""))]);
  return { head, rows };
}

export function table(model, write) {
  const { head, rows } = figures(model, write);
  const place = Object.assign(document.createElement("div"), { className: "scroll chart-table", tabIndex: 0 });
  place.setAttribute("role", "group");
  place.setAttribute("aria-label", "Chart data");
  const grid = place.appendChild(Object.assign(document.createElement("table"), { className: "grid compact" }));
  grid.createCaption().textContent = model.words;
  const line = (parent, tag, texts) => {
    const row = parent.insertRow();
    texts.forEach((text, i) => row.appendChild(Object.assign(document.createElement(tag), { textContent: text, className: i > 0 ? "num" : "" })));
  };
  line(grid.createTHead(), "th", head);
  const body = grid.createTBody();
  for (const texts of rows) line(body, "td", texts);
  return place;
}
