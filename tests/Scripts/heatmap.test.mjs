import assert from "node:assert/strict";
import test from "node:test";
import { assumedRuns, causeWords, changeWords, groupChanges } from "../../wwwroot-assets/js/heatmap-changes.js";
import { forecastArea, labelPlaces, layout, targetRuns } from "../../wwwroot-assets/js/heatmap-layout.js";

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
  const { Y, plot } = layout({ mode: 2, rows: 310, columns: 0, first: 0, rowSum: new Array(310).fill(1), marks }, 1200, 528);

  assert.deepEqual([Y[40], Y[50] - Y[40], Y[310]], [40, 100, plot.h]);
});

test("a plan's moves get one outline per run of rows, and one count per target", () => {
  const mark = (to, row0, row1, segments) => ({ to, row0, row1, segments });

  assert.deepEqual(
    targetRuns([mark("s-04", 9, 9, 1), mark("s-04", 3, 4, 2), mark("s-04", 5, 5, 1), mark("s-07", 6, 6, 1)]),
    [mark("s-04", 3, 5, 4), mark("s-07", 6, 6, 1), mark("s-04", 9, 9, 0)]);
});
