import assert from "node:assert/strict";
import test from "node:test";
import { assumedRuns, causeWords, changeWords, groupChanges } from "../../wwwroot-assets/js/heatmap-changes.js";
import { forecastArea, labelPlaces, layout, targetRuns, timeToX } from "../../wwwroot-assets/js/heatmap-layout.js";

const move = (column, plan) => ({ column, segments: 1, slots: 16, leaderChanges: 0, unplanned: 0, plans: [plan] });
const failover = (column) => ({ column, segments: 0, slots: 0, leaderChanges: 1, unplanned: 1, plans: [] });

test("marks that would overlap become one, which counts all of them", () => {
  const marks = [move(0, "abcdef"), move(23, "abcdef"), failover(24), move(60, "1111"), failover(61), move(62, "2222")];
  const groups = groupChanges(marks, (mark) => mark.column, 24);

  assert.deepEqual(groups.map((group) => [group.x, changeWords(group, false), causeWords(group)]), [
    [0, "2 segments moved", "plan abcd"],
    [24, "1 leader change", "no plan"],
    [60, "2 segments moved, 1 leader change", "several plans, and without a plan"],
  ]);
  assert.equal(changeWords(groups[2], true), "32 slots moved, 1 failover");
  assert.deepEqual(marks[0], move(0, "abcdef"));
});

test("assumed columns form runs", () => assert.deepEqual(assumedRuns([1, 1, 0, 0, 1]), [[0, 2], [4, 5]]));

test("the label of a hot spot that begins now covers no measured cell", () => {
  const area = forecastArea({ first: 1, columns: 2 }, { plot: { x: 70, y: 0, w: 1000, h: 400 }, X: [0, 600, 1000] });
  const mark = { x: 667, y: 100, w: 20, h: 12 };

  assert.ok(labelPlaces([mark], [300], area)[0].x >= 670);
  assert.deepEqual(labelPlaces([mark], [450], area), [null]);
});

test("the rows that a plan fills are tall enough to show their load", () => {
  const marks = { rows: "Segments", nodes: [], limits: [], moved: [{ row0: 40, row1: 49 }] };
  const { Y, plot } = layout({ mode: 2, rows: 310, columns: 0, first: 0, rowSum: new Array(310).fill(1), count: [], marks }, 1200, 528);

  assert.deepEqual([Y[40], Y[50] - Y[40], Y[310]], [32, 160, plot.h]);
});

test("a plan's moves get one outline per run of rows, and one count per target", () => {
  const mark = (to, row0, row1, segments) => ({ to, row0, row1, segments });

  assert.deepEqual(
    targetRuns([mark("s-04", 9, 9, 1), mark("s-04", 3, 4, 2), mark("s-04", 5, 5, 1), mark("s-07", 6, 6, 1)]),
    [mark("s-04", 3, 5, 4), mark("s-07", 6, 6, 1), mark("s-04", 9, 9, 0)]);
});

function heightsOf(loads, former) {
  const marks = { rows: "Segments", nodes: [], limits: [], moved: [] };
  const frame = { rows: loads.length, columns: 0, first: 0, rowSum: loads, segment: [...loads.keys()], count: [], marks };
  const { Y, hotSegments } = layout(frame, 1200, 528, null, former);
  return { heights: loads.map((_, r) => Y[r + 1] - Y[r]), hotSegments };
}

test("equally hot rows are equally tall, however many there are and wherever their load lies", () => {
  for (const [count, load] of [[8, 100], [40, 100], [8, 4]]) {
    const { heights } = heightsOf(Array.from({ length: 240 }, (_, r) => (r < count ? load * (0.95 + (r % 3) / 20) : 1)));
    const hot = heights.slice(0, count);
    assert.ok(Math.max(...hot) - Math.min(...hot) <= 1 && hot[0] > heights[239], `${count} rows: ${hot}`);
  }
});

test("a row whose load wavers keeps its height", () => {
  const cold = new Array(200).fill(1);
  const before = heightsOf([4.2, ...cold]);
  assert.deepEqual(heightsOf([3.5, ...cold], before.hotSegments).heights, before.heights);
});

test("an hour is as wide in coarse history, in fine history and in the forecast", () => {
  const span = [3600, ...new Array(60).fill(60), ...new Array(12).fill(300), 3600];
  const start = span.map((_, c) => 1000 * span.slice(0, c).reduce((a, b) => a + b, 0));
  const frame = { rows: 1, columns: span.length, first: 61, now: 7.2e6, span, start, marks: { nodes: [], limits: [], moved: [] } };
  const place = layout(frame, 966, 528);
  assert.deepEqual([1, 2, 3, 4].map((hours) => timeToX(frame, place, hours * 3.6e6)), [200, 400, 600, 800]);
});
