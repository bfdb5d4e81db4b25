// The geometry of a chart model (Controls/ChartModel.cs): its plot area, its axes and the box of every label. Pure.
// ECharts draws the data into this area. It does not place the labels, because it cannot keep those of different series apart.
import { placeLabels, shorten } from "./chart-labels.js";
import { unitOf, valueAxis } from "./chart-numbers.js";
import { evenTicks } from "./time-axis.js";

const line = 14;
const axisHeight = 24;
const sliderHeight = 24;

const largest = (values) => values.reduce((most, v) => (Number.isFinite(v) && v > most ? v : most), -Infinity);
const isStacked = (series) => series.kind === "bar" || series.kind === "stack";
const hasBarLabels = (model) => model.unit === "ms" && model.series.some((s) => s.kind === "bar");
const hasDots = (model) => model.series.some((s) => s.kind === "dots");

// `measure(text, bold)` returns a text's width. Each label is {text, x, y, w, h, role, color}.
export function layoutChart(model, width, height, measure) {
  const axis = axisOf(model, height);
  const left = Math.ceil(largest(axis.ticks.map((tick) => measure(tick.text)))) + 10;
  // Dots lie on the limit lines, so there the limits are named beside the plot.
  const right = hasDots(model) ? Math.max(0, ...model.limits.map((limit) => measure(limit.label))) + 8 : 14;
  const w = Math.max(1, width - left - right);
  const [from, to] = timeRange(model);
  const toX = model.categories ? (i) => left + ((i + 0.5) * w) / model.categories.length : (ms) => left + ((ms - from) / (to - from)) * w;
  const label = (text, role, color) => {
    const fitting = shorten(text, width - 20, measure);
    return { text: fitting, role, color, w: measure(fitting, role === "now" || role === "tip"), h: line };
  };

  const captions = model.categories ? [] : captionsOf(model, { from, to, toX, label, width, rows: height < 160 ? 2 : 3 });
  const top = Math.max(8, ...captions.map((caption) => 3 - caption.y));
  const plot = { x: left, y: top, w, h: Math.max(1, height - top - axisHeight) };
  const toY = (v) => plot.y + plot.h * (1 - (v - axis.min) / (axis.max - axis.min));
  const barWidth = Math.min(26, (0.7 * w) / Math.max(1, model.categories?.length ?? 1));
  const frame = { plot, axis, from, to, toX, toY, label, width, barWidth };
  return {
    plot, axis, from, to, toX, toY, barWidth,
    // Inside the plot: on the axis its handle would cover "now".
    slider: { y: plot.y + plot.h - sliderHeight, h: sliderHeight },
    labels: [
      ...captions.map((caption) => ({ ...caption, y: caption.y + top - 2 })),
      ...placeLabels([...limitLabels(model, frame), ...tipLabels(model, frame)], { ...plot, w: hasDots(model) ? width - left : w }),
      ...(hasBarLabels(model) ? barLabels(model, frame) : []),
      ...(model.categories ? [] : timeLabels(model, frame)),
    ],
  };
}

function stackTops(model) {
  const tops = [];
  for (const series of model.series.filter(isStacked)) series.values.forEach((v, i) => { tops[i] = (tops[i] ?? 0) + (v ?? 0); });
  return tops;
}

function axisOf(model, height) {
  const data = largest([...model.series.flatMap((s) => s.values), ...model.bands.flatMap((b) => b.high), ...stackTops(model)]);
  const limit = largest(model.limits.map((l) => l.value));
  const room = hasBarLabels(model) ? 1.25 : 1.06;
  const fitsMax = model.max != null && Math.max(data, limit) <= model.max * 1.001;
  const intervals = Math.max(3, Math.min(6, Math.floor((height - 40) / 20)));
  return valueAxis(model.min ?? 0, fitsMax ? model.max : Math.max(data * room, limit * 1.08), unitOf(model.unit), intervals);
}

function timeRange(model) {
  const times = [...[...model.series, ...model.bands].flatMap((s) => [s.times[0], s.times.at(-1)]), model.now].filter(Number.isFinite);
  if (times.length === 0) return [0, 1];
  const [from, to] = [Math.min(...times), Math.max(...times)];
  return to > from ? [from, to] : [from - 60000, to + 60000];
}

// The names of marks and spans, in rows above the plot; y counts from the plot's top.
function captionsOf(model, { from, to, toX, label, width, rows }) {
  const caption = (of, xs) => {
    const box = label(of.label, "caption", of.color);
    return { ...box, places: Array.from({ length: rows }, (_, row) => xs(box.w).map((x) => [x, -(row + 1) * line])).flat() };
  };
  const marks = model.marks.filter((m) => m.label && m.at >= from && m.at <= to);
  const spans = model.spans.filter((s) => s.label && s.to > from && s.from < to);
  return placeLabels([
    ...marks.map((m) => caption(m, (w) => [toX(m.at) - w + 2, toX(m.at) - 2])),
    ...spans.map((s) => caption(s, (w) => [toX(Math.max(from, s.from)), toX(Math.min(to, s.to)) - w])),
  ], { x: 0, y: -rows * line, w: width, h: rows * line });
}

function limitLabels(model, { plot, axis, toY, label }) {
  return model.limits.filter((limit) => limit.label && limit.value >= axis.min).map((limit) => {
    const box = label(limit.label, "limit", "text2");
    const [y, end] = [toY(limit.value), plot.x + plot.w];
    const xs = [end - box.w - 2, plot.x + 4, plot.x + (plot.w - box.w) / 2];
    return { ...box, places: hasDots(model) ? [[end + 6, y - line / 2]] : xs.flatMap((x) => [[x, y - line - 1], [x, y + 2]]) };
  });
}

function tipLabels(model, { toX, toY, label }) {
  return model.series.filter((s) => s.tip && s.values.some(Number.isFinite)).map((s) => {
    const peak = s.values.indexOf(largest(s.values));
    const [box, x, y] = [label(s.tip, "tip", "text"), toX(model.categories ? peak : s.times[peak]), toY(s.values[peak])];
    return { ...box, places: [-line / 2, -line - 2, 2, line + 2].flatMap((dy) => [[x + 8, y + dy], [x - 8 - box.w, y + dy]]) };
  });
}

// Tallest first, so the maximum is always labelled.
function barLabels(model, { plot, toX, toY, label, width, barWidth }) {
  const tops = stackTops(model).map((value, i) => ({ value, x: toX(i), y: toY(value) })).filter((top) => top.value > 0);
  const bars = tops.map(({ x, y }) => ({ x: x - barWidth / 2 + 3, y, w: barWidth - 6, h: plot.y + plot.h - y }));
  const labels = tops.sort((a, b) => b.value - a.value).map(({ value, x, y }) => {
    const box = label(unitOf(model.unit).write(value), "value", "text2");
    return { ...box, places: [[x - box.w / 2, y - line - 1]] };
  });
  return placeLabels(labels, { x: plot.x, y: 0, w: width - plot.x, h: plot.y + plot.h }, bars);
}

function timeLabels(model, { plot, from, to, toX, label, width }) {
  const y = plot.y + plot.h + 4;
  const at = (box, x, pad) => ({ ...box, w: box.w + pad, h: 18, places: [[x - (box.w + pad) / 2, y]] });
  const now = model.now ? [at(label(model.nowText, "now"), toX(model.now), 14)] : [];
  const times = to - from > 1 ? evenTicks(from, to, toX).map((tick) => at(label(tick.text, "tick", "text3"), tick.x, 0)) : [];
  return placeLabels([...now, ...times], { x: 0, y, w: width, h: 18 });
}
