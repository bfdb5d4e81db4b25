// Integer pixel edges of columns and rows; time and segment go through them, so that every pixel belongs to one cell.
import { rowName } from "./heatmap-slots.js";

export const gutter = { left: 74, right: 92, top: 40, bottom: 88 };
const sumsHeight = 34;
// For the marks of moves, between the plot and its sums.
const laneHeight = 24;
// The right gutter where it holds the names of hot rows or a plan's targets, or peaks.
const wideGutter = { names: 200, peaks: 124 };
// For the peaks of nodes before and after a plan, beside their names.
const peaksWidth = 46;

// Rows that stand far above the others get up to this height, out of the share of the plot that is set aside for them.
const hotHeight = 18;
export const hotShare = 0.4;
const rankedShare = 0.7;
const nameHeight = 10;

// Equal loads look equal, so the hot rows end at a clear step in load. A row of `former` stays until its load has halved.
function hotRows(frame, former) {
  if (frame.marks.rows !== "Segments") return [];
  const loads = Array.from(frame.rowSum, (v) => (Number.isFinite(v) ? Math.abs(v) : 0));
  const ranked = [...loads.keys()].sort((a, b) => loads[b] - loads[a]);
  const least = Math.max(4 * loads[ranked[frame.rows >> 1]], loads[ranked[0]] / 10, 1e-9);
  const candidates = ranked.filter((r) => loads[r] >= least / 2);
  let count = candidates.findLastIndex((r) => loads[r] >= least || former.has(frame.segment[r])) + 1;
  while (count > 0 && count < candidates.length && loads[candidates[count]] >= 0.8 * loads[candidates[count - 1]]) count++;
  return candidates.slice(0, count);
}

// The rows that a plan fills share the room of the hot ones: at one pixel, their outline would hide them.
function rowHeights(frame, hot, height) {
  const tall = new Set(hot);
  for (const mark of frame.marks.moved) for (let r = mark.row0; r <= mark.row1; r++) tall.add(r);
  const share = frame.marks.order === "HottestAhead" ? rankedShare : hotShare;
  const each = Math.max(height / frame.rows, Math.min(hotHeight, (height * share) / tall.size));
  const rest = (height - tall.size * each) / Math.max(1, frame.rows - tall.size);
  return Array.from({ length: frame.rows }, (_, r) => (tall.has(r) ? each : rest));
}

// `clip` is the zoomed span, and `former` has the hot segments of the previous layout.
export function layout(frame, width, height, clip, former = new Set()) {
  // A phone has no room for the sums beside the rows.
  const phone = width < 480;
  const h = Math.max(40, height - gutter.top - gutter.bottom);
  const hot = hotRows(frame, former);
  const heights = rowHeights(frame, hot, h);
  const named = [...heights.keys()].filter((r) => heights[r] >= nameHeight && rowName(frame, r));
  const right = phone ? 6 : rightGutter(frame, named);
  const left = gutter.left + (phone ? 0 : namesWidth(frame.marks)) + (frame.mode === 2 && isByNode(frame.marks) && !phone ? peaksWidth : 0);
  const plot = { x: left, y: gutter.top, w: Math.max(40, width - left - right), h };
  const X = edges(durations(frame, clip), plot.w);
  const Y = edges(heights, plot.h);
  const lane = { y: plot.y + plot.h, h: laneHeight };
  const sums = { y: lane.y + lane.h + 2, h: sumsHeight };
  const [hotSegments, rowSumRoom] = [new Set(hot.map((r) => frame.segment[r])), phone ? 0 : right - 12];
  return { plot, hotSegments, named, phone, rowSumRoom, X, Y, lane, sums, axisY: sums.y + sums.h + 6, width, height };
}

function rightGutter(frame, named) {
  if (frame.marks.moved.length > 0 || named.length > 0) return wideGutter.names;
  return frame.marks.limits.length > 0 ? wideGutter.peaks : gutter.right;
}

// Joins the marks of neighbouring rows that go to the same shard. A target's first run carries its count.
export function targetRuns(marks) {
  const runs = [];
  for (const { to, row0, row1, segments } of [...marks].sort((a, b) => a.row0 - b.row0)) {
    const last = runs.at(-1);
    if (last?.to === to && row0 <= last.row1 + 1) last.row1 = Math.max(last.row1, row1);
    else runs.push({ to, row0, row1, segments: 0 });
    runs.find((run) => run.to === to).segments += segments;
  }
  return runs;
}

// The only part of the plot that labels may cover.
export function forecastArea(frame, { plot, X }) {
  const past = X[Math.min(frame.first, frame.columns)];
  return { ...plot, x: plot.x + past, w: plot.w - past };
}

export const isByNode = (marks) => marks.rows === "Nodes" || (marks.order === "Node" && marks.rows === "Segments");

// Extra room where rows are labelled with long node names.
function namesWidth(marks) {
  if (!isByNode(marks) && !(marks.hasPrimaries && (marks.rows === "Shards" || marks.order === "Shard"))) return 0;
  return Math.min(200, Math.max(0, ...marks.nodes.map((node) => 8 * node.name.length - 46)));
}

// Time has one scale, whatever the length of the columns.
function durations(frame, clip) {
  return Array.from({ length: frame.columns }, (_, c) =>
    Math.max(1, Math.min(columnEnd(frame, c), clip?.t1 ?? Infinity) - Math.max(columnStart(frame, c), clip?.t0 ?? -Infinity)));
}

function edges(weights, pixels) {
  const total = weights.reduce((a, b) => a + b, 0) || 1;
  const at = new Int32Array(weights.length + 1);
  let sum = 0;
  for (let i = 0; i < weights.length; i++) {
    sum += weights[i];
    at[i + 1] = Math.round((sum / total) * pixels);
  }
  return at;
}

// Index of the cell whose edges hold pixel p; -1 outside.
export function find(at, p) {
  if (p < 0 || p >= at[at.length - 1]) return -1;
  let [low, high] = [0, at.length - 1];
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (at[middle] <= p) low = middle; else high = middle;
  }
  return low;
}

function overlaps(a, b) { return a.x < b.x + b.w + 4 && b.x < a.x + a.w + 4 && a.y < b.y + b.h + 2 && b.y < a.y + a.h + 2; }

// Where labels of some widths stand: beside their own mark, inside the plot, over no other mark and no other label. Null where there is no such place.
export function labelPlaces(marks, widths, plot, obstacles = []) {
  const taken = [...marks, ...obstacles];
  return marks.map((mark, i) => {
    const [w, h] = [widths[i], 18];
    const x = Math.max(plot.x + 2, Math.min(plot.x + plot.w - w - 4, mark.x + mark.w / 2 - w / 2));
    const middle = mark.y + mark.h / 2 - h / 2;
    const places = [[x, mark.y - h - 4], [x, mark.y + mark.h + 4], [mark.x - w - 6, middle], [mark.x + mark.w + 6, middle]];
    const free = places.map((p) => ({ x: p[0], y: p[1], w, h }))
      .find((box) => box.x >= plot.x && box.x + w <= plot.x + plot.w && box.y >= plot.y && box.y + h <= plot.y + plot.h && !taken.some((other) => overlaps(box, other)));
    if (free) taken.push(free);
    return free ?? null;
  });
}

// Pixel of a moment, from the plot's left edge.
export function timeToX(frame, place, ms) {
  const { X } = place;
  let [low, high] = [0, frame.columns];
  if (frame.columns === 0 || ms <= frame.start[0]) return 0;
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (columnStart(frame, middle) <= ms) low = middle; else high = middle;
  }
  const from = columnStart(frame, low);
  const to = columnEnd(frame, low);
  return X[low] + Math.min(1, (ms - from) / Math.max(1, to - from)) * (X[low + 1] - X[low]);
}

// The first forecast column may begin before now: what is measured stands in front of it.
export function columnStart(frame, c) { return c === frame.first ? Math.max(frame.start[c], frame.now) : frame.start[c]; }

export function columnEnd(frame, c) {
  const end = frame.start[c] + frame.span[c] * 1000;
  return c + 1 === frame.first && frame.first < frame.columns ? Math.max(end, columnStart(frame, frame.first)) : end;
}
