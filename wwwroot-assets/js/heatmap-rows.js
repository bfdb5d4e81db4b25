// Draws what is left and right of the heatmap's rows: their owners, labels, sums and peaks.
import { cpuText, firstSlot, rowName } from "./heatmap-slots.js";
import { fade, nodeColour, sans, token } from "./tokens.js";
import { isByNode } from "./heatmap-layout.js";

// Beside the plot: the named rows are the hottest, so their cells matter most.
export function rowNames(context, frame, { plot, named, Y, rowSumRoom }) {
  context.font = `600 11px ${sans}`;
  context.textAlign = "left";
  context.fillStyle = token("text");
  for (const r of rowSumRoom > 0 ? named : []) {
    let name = rowName(frame, r);
    while (name.length > 2 && context.measureText(name).width > rowSumRoom - 4) name = `${name.slice(0, -2)}…`;
    context.fillText(name, plot.x + plot.w + 11, plot.y + (Y[r] + Y[r + 1]) / 2);
  }
}

export function stripe(context, frame, { plot, Y }) {
  for (let r = 0; r < frame.rows;) {
    let end = r + 1;
    while (end < frame.rows && frame.leader[end] === frame.leader[r] && frame.shard[end] === frame.shard[r]) end++;
    const h = Y[end] - Y[r];
    context.fillStyle = nodeColour(frame.leader[r]);
    context.fillRect(plot.x - 15, plot.y + Y[r], 11, h > 3 ? h - 1 : h);
    r = end;
  }
}

// Runs of rows with the same key: [first, end, key].
function runs(frame, key) {
  const found = [];
  for (let r = 0; r < frame.rows;) {
    let end = r + 1;
    while (end < frame.rows && key(end) === key(r)) end++;
    found.push([r, end, key(r)]);
    r = end;
  }
  return found;
}

export function rowLabels(context, frame, { plot, phone, Y }) {
  const { marks } = frame;
  context.textAlign = "right";
  const x = plot.x - 22;
  if (isByNode(marks)) {
    for (const [a, b, leader] of runs(frame, (r) => frame.leader[r])) {
      const node = marks.nodes[leader];
      const middle = plot.y + (Y[a] + Y[b]) / 2;
      if (Y[b] - Y[a] < 12) continue;
      // Beside the name; on a phone, under it where there is room.
      const peaks = frame.mode === 2 && node?.after != null;
      const tall = peaks && phone && Y[b] - Y[a] > 52;
      const parts = peaks ? [[`${Math.round(node.after * 100)} %`, "after", 600, 16], [`${Math.round(node.before * 100)} →`, "text2", 400, 1]] : [];
      let left = x;
      for (const [text, tone, weight, below] of parts) {
        context.fillStyle = token(tone);
        context.font = `${weight} 11px ${sans}`;
        context.fillText(text, left, middle + (tall ? below : 0));
        if (!tall) left -= context.measureText(text).width + 4;
      }
      context.fillStyle = token("text");
      context.font = `600 ${peaks && !tall ? 11 : 13}px ${sans}`;
      context.fillText(node?.name ?? "none", left, middle - (tall ? 15 : 0));
    }
    return;
  }
  context.font = `11px ${sans}`;
  context.fillStyle = token("text3");
  if (marks.order === "Shard" || marks.rows === "Shards") {
    let last = -20;
    for (const [a, b, shard] of runs(frame, (r) => frame.shard[r])) {
      const middle = plot.y + (Y[a] + Y[b]) / 2;
      if (middle - last < 13) continue;
      context.fillText((marks.hasPrimaries && marks.nodes[frame.leader[a]]?.name) || `s-${String(shard).padStart(2, "0")}`, x, middle);
      last = middle;
    }
    return;
  }
  const slots = marks.slotsPerSegment;
  const spoken = marks.order === "Keyspace" || marks.hasPrimaries ? (r) => firstSlot(marks, frame.segment[r]) : (r) => frame.segment[r];
  // In a cluster's own layout, round slot numbers need not be where their rows are: each label is its row's first slot.
  const every = marks.order === "Keyspace" && !marks.slots ? niceStep((frame.segment[frame.rows - 1] - frame.segment[0] + 1) * slots, plot.h) : 0;
  let last = -40;
  let passed = -1;
  for (let r = 0; r < frame.rows; r++) {
    const y = plot.y + Y[r] + 6;
    const mark = every ? Math.floor(spoken(r) / every) : r;
    if (y - last < (every ? 14 : 20) || mark === passed || y > plot.y + plot.h - 2) continue;
    context.fillText(every && r > 0 ? mark * every : spoken(r), x, y);
    [last, passed] = [y, mark];
  }
  context.save();
  context.translate(10, plot.y + plot.h / 2);
  context.rotate(-Math.PI / 2);
  context.textAlign = "center";
  context.fillText(every ? "slot" : marks.order === "Keyspace" || marks.hasPrimaries ? "first slot" : "segment", 0, 0);
  context.restore();
}

function niceStep(range, height) {
  let step = 16;
  while (range / step > Math.min(18, height / 22)) step *= 2;
  return step;
}

export function rowPeaks(context, frame, { plot, rowSumRoom, Y }) {
  if (rowSumRoom === 0) return;
  const known = frame.marks.limits.filter((mark) => mark.peak !== null);
  const most = Math.max(1, ...known.map((mark) => mark.peak / mark.limit));
  context.textAlign = "left";
  for (const mark of known) {
    const [x, y, h] = [plot.x + plot.w + 8, plot.y + Y[mark.row], Y[mark.row + 1] - Y[mark.row]];
    const [w, bar] = [(mark.peak / mark.limit / most) * (rowSumRoom - 44), Math.max(1, Math.min(14, h - 1))];
    context.fillStyle = token(mark.peak > mark.limit ? "warn" : "text3");
    context.font = `${mark.peak > mark.limit ? 600 : 400} 11px ${sans}`;
    context.fillRect(x, y + (h - bar) / 2, w, bar);
    if (h >= 11) context.fillText(cpuText(frame.marks, mark.peak), x + w + 4, y + h / 2);
  }
}

export function rowSums(context, frame, { plot, named, rowSumRoom, Y }) {
  if (rowSumRoom === 0) return;
  const most = Math.sqrt(Math.max(1e-9, ...frame.rowSum.map((v) => (Number.isFinite(v) ? Math.abs(v) : 0))));
  const [plain, behindName] = [fade(token("text2"), 0.62), fade(token("text2"), 0.25)];
  for (let r = 0; r < frame.rows; r++) {
    context.fillStyle = named.includes(r) ? behindName : plain;
    const v = Math.abs(frame.rowSum[r]);
    if (v > 0) context.fillRect(plot.x + plot.w + 8, plot.y + Y[r], (Math.sqrt(v) / most) * rowSumRoom, Math.max(1, Y[r + 1] - Y[r]));
  }
}
