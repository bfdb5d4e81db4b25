import assert from "node:assert/strict";
import test from "node:test";
import { assumedRuns, causeWords, changeWords, groupChanges } from "../../wwwroot-assets/js/heatmap-changes.js";
import { forecastArea, labelPlaces } from "../../wwwroot-assets/js/heatmap-layout.js";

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
