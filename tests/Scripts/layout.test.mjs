import assert from "node:assert/strict";
import test from "node:test";
import { layoutChart } from "../../wwwroot-assets/js/chart-layout.js";
import { labelPlaces } from "../../wwwroot-assets/js/heatmap-layout.js";
import { legend, legendLabels } from "../../wwwroot-assets/js/heatmap-legend.js";

const hour = 3600000;
const now = Date.UTC(2026, 11, 18, 12);
const widths = [240, 390, 790, 1600];
const measure = (text) => 6 * text.length;

const empty = { unit: "cores", series: [], bands: [], marks: [], spans: [], limits: [], nowText: "now" };
const times = Array.from({ length: 49 }, (_, i) => now + (i - 24) * hour);
const load = { ...empty, now, series: [{ kind: "line", times, values: times.map((_, i) => 3 + (i % 5)) }] };

const textsOf = (layout, role) => layout.labels.filter((label) => label.role === role).map((label) => label.text);

// Lays a model out, and checks that its labels are inside the chart and apart.
function laidOut(model, width, height = 200) {
  const layout = layoutChart(model, width, height, measure);
  layout.labels.forEach((a, i) => {
    assert.ok(a.x >= 0 && a.y >= 0 && a.x + a.w <= width && a.y + a.h <= height, `"${a.text}" leaves a chart of ${width} px`);
    for (const b of layout.labels.slice(i + 1)) {
      assert.ok(a.x + a.w <= b.x || b.x + b.w <= a.x || a.y + a.h <= b.y || b.y + b.h <= a.y, `"${a.text}" overlaps "${b.text}" at ${width} px`);
    }
  });
  return layout;
}

test("a plan and its hot spot are both named, however close they are", () => {
  for (const width of widths) {
    for (let start = -24; start < 24; start += 2.5) {
      for (const lead of [-1, 0, 0.1, 2]) {
        const from = now + start * hour;
        const marks = [{ at: Math.min(times.at(-1), Math.max(times[0], from - lead * hour)), label: "plan 13:40" }];
        const spans = [{ from, to: from + hour, label: "s-11 over threshold" }];
        assert.deepEqual(textsOf(laidOut({ ...load, marks, spans }, width), "caption"), ["plan 13:40", "s-11 over threshold"]);
      }
    }
  }
});

test("crowded or long names are dropped or cut, and leave the plot its height", () => {
  const spans = times.map((from, i) => ({ from, to: from + hour, label: i === 0 ? "sale ".repeat(60) : `event ${i}` }));
  const layout = laidOut({ ...load, spans }, 390, 122);
  assert.match(textsOf(layout, "caption")[0], /^sale .*…$/);
  assert.ok(layout.plot.h >= 60);
});

test("marks and spans outside the time range are not named", () => {
  const [marks, spans] = [[{ at: now + 30 * hour, label: "plan" }], [{ from: now - 40 * hour, to: now - 30 * hour, label: "sale" }]];
  assert.deepEqual(textsOf(laidOut({ ...load, marks, spans }, 790), "caption"), []);
});

test("any number of cut-overs has its longest pause labelled", () => {
  for (const width of widths) {
    for (const count of [1, 4, 16, 64]) {
      const values = Array.from({ length: count }, (_, i) => (i === count >> 1 ? 14.2 : 12.3));
      const model = { ...empty, unit: "ms", categories: values.map((_, i) => `${i}`), series: [{ kind: "bar", times: [], values }] };
      const shown = textsOf(laidOut(model, width, 122), "value");
      assert.equal(shown[0], "14.2");
      if (count <= 4) assert.equal(shown.length, count);
    }
  }
});

test("limits of equal height and a peak beside them are all named", () => {
  const limits = [{ value: 7, label: "comfort zone" }, { value: 7.01, label: "threshold" }];
  const series = [{ kind: "line", times, values: times.map((_, i) => (7 * i) / 48), tip: "n3 70 %" }];
  for (const width of widths) {
    const layout = laidOut({ ...load, limits, series }, width);
    assert.deepEqual([...textsOf(layout, "limit"), ...textsOf(layout, "tip")], ["comfort zone", "threshold", "n3 70 %"]);
  }
});

test("the drag handle stays clear of the label of now", () => {
  const layout = laidOut(load, 790);
  assert.ok(layout.slider.y + layout.slider.h <= layout.labels.find((label) => label.role === "now").y);
});

test("the axis reaches the data: stacks, bands, limits and values above the model's top", () => {
  const bar = { kind: "bar", times: [], values: [3] };
  const topOf = (model) => laidOut({ ...empty, ...model }, 390).axis.max;
  assert.ok(topOf({ categories: ["a"], series: [bar, bar] }) >= 6);
  assert.ok(topOf({ ...load, bands: [{ times, low: [1], high: [20, null] }] }) >= 20);
  assert.ok(topOf({ ...load, limits: [{ value: 50, label: "" }] }) >= 50);
  assert.ok(topOf({ ...load, max: 1 }) >= 7);
  assert.equal(topOf({ ...load, max: 10 }), 10);
});

test("a chart of no or one point has a finite layout", () => {
  for (const series of [[], [{ kind: "line", times: [], values: [] }], [{ kind: "line", times: [now], values: [null] }]]) {
    const layout = laidOut({ ...empty, series }, 390);
    assert.ok([layout.toX(layout.to), layout.toY(0), layout.plot.x].every(Number.isFinite));
  }
});

test("the heatmap's legend has distinct numbers that stay apart, on any scale", () => {
  for (let top = 0.1; top < 1e15; top *= 2.3) {
    for (const [brightness, signed] of [[0, false], [6, false], [-6, false], [0, true], [6, true], [-6, true]]) {
      const labels = legendLabels(top, brightness, signed, measure).sort((a, b) => a.x - b.x);
      const found = labels.map((label) => label.text);
      assert.ok(found.includes("0") && found.length >= (signed ? 3 : 2) && new Set(found).size === found.length, `${top}: ${found}`);
      assert.doesNotMatch(found.join(), /\de|[<>]/);
      labels.forEach((label, i) => assert.ok(label.x >= 0 && label.x + label.w <= (labels[i + 1]?.x ?? legend.w), `${top}: ${found}`));
    }
  }
});

test("a hot spot's label avoids the map's other labels", () => {
  const [mark, plot] = [{ x: 400, y: 100, w: 60, h: 12 }, { x: 0, y: 0, w: 1000, h: 400 }];
  const [above] = labelPlaces([mark], [300], plot);
  const [below] = labelPlaces([mark], [300], plot, [above]);
  assert.deepEqual([above.y, below.y], [78, 116]);
});
