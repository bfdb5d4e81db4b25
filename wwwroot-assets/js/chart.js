// Makes an ECharts option from the console's chart model (Controls/ChartModel.cs) in the colours of the theme.
import { layoutChart } from "./chart-layout.js";
import { unitOf } from "./chart-numbers.js";
import { along, held } from "./chart-slider.js";
import { asTables, onTables, table } from "./chart-table.js";
import { dayAndClock } from "./time-axis.js";
import { fade, isDark, onTheme, sans, token } from "./tokens.js";

let library = null;

function load() {
  library ??= new Promise((done, failed) => {
    if (globalThis.echarts) return done(globalThis.echarts);
    const script = document.createElement("script");
    script.src = new URL("_content/Vizor.ECharts/js/vizor-echarts-bundle-min.js", document.baseURI).href;
    script.onload = () => done(globalThis.echarts);
    script.onerror = () => { library = null; failed(new Error("The chart library could not be loaded.")); };
    document.head.append(script);
  });
  return library;
}

const ruler = document.createElement("canvas").getContext("2d");
const font = (bold) => `${bold ? 600 : 400} 11px ${sans}`;

function measure(text, bold) {
  ruler.font = font(bold);
  return ruler.measureText(text).width;
}

export async function create(place) {
  const echarts = await load();
  return new Chart(echarts.init(place, null, { renderer: "canvas" }), place);
}

class Chart {
  constructor(chart, place) {
    Object.assign(this, { chart, place });
    this.observer = new ResizeObserver(() => {
      chart.resize();
      if (this.model && !place.hidden) this.draw(this.model);
    });
    this.observer.observe(place);
    this.stops = [onTheme(() => this.model && this.show(this.model)), onTables(() => this.model && this.show(this.model))];
  }

  show(model) {
    this.model = model;
    // A table is no part of a picture: it stands beside the place and not in it.
    this.figures?.remove();
    this.figures = asTables() ? table(model, unitOf(model.unit).write) : null;
    this.place.hidden = asTables();
    if (this.figures) return this.place.after(this.figures);
    this.draw(model);
  }

  draw(model) {
    const shown = held(model, this.place);
    const layout = layoutChart(shown, this.chart.getWidth(), this.chart.getHeight(), measure);
    this.chart.setOption(option(shown, layout), { notMerge: true });
    along(layout, this.place, () => this.draw(this.model));
  }

  dispose() {
    this.observer.disconnect();
    this.stops.forEach((stop) => stop());
    this.figures?.remove();
    this.chart.dispose();
  }
}

const pairs = (times, values) => values.map((v, i) => [times[i], v]);

function option(model, layout) {
  const { plot, axis } = layout;
  const small = { fontFamily: sans, fontSize: 11, color: token("text3") };
  const xAxis = { axisLine: { onZero: false, lineStyle: { color: token("line") } }, axisTick: { show: false }, splitLine: { show: false } };
  return {
    animation: false,
    textStyle: { fontFamily: sans },
    grid: { left: plot.x, top: plot.y, width: plot.w, height: plot.h, outerBoundsMode: "none" },
    tooltip: {
      trigger: "axis", confine: true, backgroundColor: token("raised"), borderColor: token("line-input"), borderWidth: 1, padding: [8, 10], textStyle: { color: token("text"), fontSize: 12 },
      axisPointer: { lineStyle: { color: token("text3"), type: "dashed" }, shadowStyle: { color: fade(token("text3"), 0.12) } },
      renderMode: "richText",
      formatter: (items) => tooltip(items, model),
    },
    xAxis: model.categories
      ? { ...xAxis, type: "category", data: model.categories, axisLabel: { ...small, hideOverlap: true } }
      : { ...xAxis, type: "time", min: layout.from, max: layout.to, axisLabel: { show: false } },
    yAxis: { type: "value", min: axis.min, max: axis.max, axisLabel: { show: false }, splitLine: { show: false } },
    series: [...model.bands.flatMap(band), ...model.series.map((s) => series(s, model, layout)), furniture(model)],
    graphic: [...axis.ticks.flatMap((tick) => gridLine(tick, layout)), ...layout.labels.flatMap(label)],
  };
}

const text = (words, x, y, align, fill, bold) => ({ type: "text", silent: true, z: 11, x, y, style: { text: words, align, verticalAlign: "middle", fill, font: font(bold) } });

function gridLine(tick, { plot, toY }) {
  const y = Math.round(toY(tick.value)) + 0.5;
  return [
    { type: "line", silent: true, z: 0, shape: { x1: plot.x, y1: y, x2: plot.x + plot.w, y2: y }, style: { stroke: fade(token("line"), 0.9) } },
    text(tick.text, plot.x - 8, y, "right", token("text3")),
  ];
}

// Labels inside the plot get a background, since lines may run through them.
function label({ text: words, role, color, x, y, w, h }) {
  const isNow = role === "now";
  const ground = isNow ? token("text") : role === "limit" || role === "tip" ? fade(token("surface"), 0.8) : null;
  return [
    ...(ground ? [{ type: "rect", silent: true, z: 10, shape: { x, y, width: w, height: h, r: 3 }, style: { fill: ground } }] : []),
    text(words, x + w / 2, y + h / 2 + 0.5, "center", token(isNow ? "surface" : color), isNow || role === "tip"),
  ];
}

// A band is its lower edge, invisible, and its height stacked upon it.
function band(b, i) {
  const base = { type: "line", step: "end", symbol: "none", lineStyle: { opacity: 0 }, stack: `band${i}`, silent: true, tooltip: { show: false }, emphasis: { disabled: true } };
  return [
    { ...base, name: `${b.name} low`, data: pairs(b.times, b.low) },
    { ...base, name: b.name, data: b.times.map((t, k) => [t, b.low[k] == null || b.high[k] == null ? null : b.high[k] - b.low[k]]), areaStyle: { color: token(b.color), opacity: b.opacity } },
  ];
}

function series(s, model, layout) {
  const colour = token(s.color);
  if (s.kind === "bar") {
    return { type: "bar", name: s.name, stack: "bars", data: s.values, barWidth: layout.barWidth, itemStyle: { color: colour }, emphasis: { disabled: true } };
  }
  if (s.kind === "dots") {
    return { type: "scatter", name: s.name, data: s.values, symbolSize: 6, itemStyle: { color: colour, opacity: 0.8 }, emphasis: { disabled: true } };
  }
  if (s.kind === "stack") {
    return { type: "line", name: s.name, stack: "areas", symbol: "none", data: s.values, lineStyle: { color: token("surface"), width: 1 }, itemStyle: { color: colour }, areaStyle: { color: colour, opacity: 0.65 }, emphasis: { disabled: true } };
  }
  return {
    type: "line", name: s.name, step: s.step ?? false, symbol: "none", data: model.categories ? s.values : pairs(s.times, s.values), connectNulls: false, emphasis: { disabled: true },
    lineStyle: { color: colour, width: s.width, type: s.dashed ? "dashed" : "solid" }, itemStyle: { color: colour },
    markPoint: s.tip ? { silent: true, animation: false, symbol: "circle", symbolSize: 7, data: [{ type: "max" }], label: { show: false } } : undefined,
    areaStyle: s.kind === "area" ? { color: colour, opacity: isDark() ? 0.09 : 0.1 } : undefined,
  };
}

// Now, marks, spans and limits hang on one empty series.
function furniture(model) {
  const rule = (at, color, style) => ({ ...at, lineStyle: { color, type: "solid", ...style } });
  const lines = [
    ...model.limits.map((l) => rule({ yAxis: l.value }, token(l.color), { type: "dashed", width: 1 })),
    ...(model.now && !model.categories ? [rule({ xAxis: model.now }, token("text"), { width: 2 })] : []),
    ...model.marks.map((m) => rule({ xAxis: m.at }, token(m.color), { width: 3, opacity: 0.75 })),
  ];
  return {
    type: "line", name: "", data: model.categories ? undefined : [], silent: true, tooltip: { show: false },
    // Without a precision of -1, ECharts rounds a limit to two decimals.
    markLine: { symbol: "none", silent: true, animation: false, precision: -1, label: { show: false }, data: lines },
    markArea: { silent: true, data: model.spans.map((s) => [{ xAxis: s.from, itemStyle: { color: fade(token(s.color), 0.2) } }, { xAxis: s.to }]) },
  };
}

function tooltip(items, model) {
  const at = items[0]?.axisValue;
  const head = model.categories ? `${items[0]?.name}` : dayAndClock(at);
  const { write, suffix: unit } = unitOf(model.unit);
  const rows = items.filter((i) => i.seriesName && !i.seriesName.endsWith(" low") && (Array.isArray(i.value) ? i.value[1] : i.value) != null)
    .map((i) => {
      const v = Array.isArray(i.value) ? i.value[1] : i.value;
      const b = model.bands.find((x) => x.name === i.seriesName);
      if (!b) return `${i.seriesName}  ${write(v)}${unit}`;
      const k = b.times.indexOf(i.value[0]);
      return k < 0 ? "" : `${b.name}  ${write(b.low[k])} – ${write(b.high[k])}${unit}`;
    });
  return [head, ...rows].filter(Boolean).join("\n");
}
