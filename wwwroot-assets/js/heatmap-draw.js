// Draws a frame: cells (one image), furniture (labels, stripes, sums, marks) and the overlay (crosshair, brush, pins).
import { overlaps, placeLabels } from "./chart-labels.js";
import { quantity } from "./chart-numbers.js";
import { legend, legendLabels } from "./heatmap-legend.js";
import { firstSlot, limitName, rowName, shownUnit, timesLimit } from "./heatmap-slots.js";
import { clock, ticks } from "./time-axis.js";
import { fade, fit, hatch, isDark, nodeColour, ramp, sans, token } from "./tokens.js";
import { colours, noData, word } from "./heatmap-frame.js";
import { drawHistory } from "./heatmap-history.js";
import { forecastArea, isByNode, labelPlaces, timeToX } from "./heatmap-layout.js";

export function drawCells(canvas, frame, place, brightness) {
  const { plot, X, Y } = place;
  const context = fit(canvas, plot.w, plot.h);
  canvas.style.left = `${plot.x}px`;
  canvas.style.top = `${plot.y}px`;
  const page = word(token("bg"));
  const mark = word(token("text3"));
  const table = colours(frame, ramp(frame.mode === 1 ? "error" : "heat"), brightness, page);
  const [w, h] = [canvas.width, canvas.height];
  const ratio = { x: w / plot.w, y: h / plot.h };
  const image = context.createImageData(w, h);
  const pixels = new Uint32Array(image.data.buffer);
  const left = Int32Array.from(X, (x) => Math.round(x * ratio.x));
  const line = new Uint32Array(w);
  for (let r = 0; r < frame.rows; r++) {
    const [y0, y1] = [Math.round(Y[r] * ratio.y), Math.round(Y[r + 1] * ratio.y)];
    // A row without a pixel of its own draws nothing; there are many where a view has more rows than pixels.
    if (y0 === y1) continue;
    const gaps = [];
    for (let c = 0; c < frame.columns; c++) {
      const code = frame.cells[c * frame.rows + r];
      line.fill(table[code], left[c], left[c + 1]);
      if (code === noData) gaps.push(c);
    }
    for (let y = y0; y < y1; y++) {
      pixels.set(line, y * w);
      for (const c of gaps) for (let x = left[c]; x < left[c + 1]; x++) if ((x + y) % 5 === 0) pixels[y * w + x] = mark;
    }
  }
  context.putImageData(image, 0, 0);
}

function pill(context, text, x, y, { fill, ink, align = "center", bold = true, right = Infinity, left = -Infinity }) {
  context.font = `${bold ? 600 : 500} 11px ${sans}`;
  const w = context.measureText(text).width + 14;
  const at = Math.max(left, Math.min(right - w, align === "center" ? x - w / 2 : align === "right" ? x - w : x));
  context.fillStyle = fill;
  context.beginPath();
  context.roundRect(at, y, w, 18, 4);
  context.fill();
  context.fillStyle = ink;
  context.textAlign = "left";
  context.textBaseline = "middle";
  context.fillText(text, at + 7, y + 9.5);
  return { x: at, y, w, h: 18 };
}

// Returns the boxes of the time axis' labels.
export function drawFurniture(canvas, frame, place, spots) {
  const context = fit(canvas, place.width, place.height);
  const { plot, X } = place;
  context.textBaseline = "middle";
  tierRuler(context, frame, place);
  stripe(context, frame, place);
  rowLabels(context, frame, place);
  (frame.marks.limits.length > 0 ? rowPeaks : rowSums)(context, frame, place);
  columnSums(context, frame, place);
  if (frame.first < frame.columns) {
    const x = plot.x + X[frame.first];
    context.save();
    context.translate(x, plot.y);
    context.fillStyle = hatch(context);
    context.fillRect(0, 0, plot.w - X[frame.first], plot.h);
    context.restore();
  }
  const times = axis(context, frame, place, nowLine(context, frame, place));
  captions(context, frame, place);
  drawHistory(context, frame, place);
  moved(context, frame, place);
  rowNames(context, frame, place);
  hotSpots(context, spots, place, forecastArea(frame, place));
  return times;
}

// Beside the plot: the named rows are the hottest, so their cells matter most.
function rowNames(context, frame, { plot, hot, Y, rowSumRoom }) {
  context.font = `600 11px ${sans}`;
  context.textAlign = "left";
  context.fillStyle = token("text");
  for (const r of rowSumRoom > 0 ? hot : []) {
    let name = rowName(frame, r) ?? "";
    while (name.length > 2 && context.measureText(name).width > rowSumRoom - 4) name = `${name.slice(0, -2)}…`;
    context.fillText(name, plot.x + plot.w + 11, plot.y + (Y[r] + Y[r + 1]) / 2);
  }
}

function pillWidth(context, text) {
  context.font = `600 11px ${sans}`;
  return context.measureText(text).width + 14;
}

// The captions of the measured part, the longest first.
function pastCaptions({ cells, mode, marks }) {
  if (cells.every((code) => code === noData)) return [mode === 1 ? "No stored forecast covers this range yet" : "No data in this range yet"];
  if (mode === 1) return ["Measured − forecast (blue: below forecast, amber: above)", "Measured − forecast"];
  let source = "Measured";
  if (marks.generatedUntil) source = "Generated, then measured";
  if (marks.estimatedUntil) source = "Estimated from an import, or measured";
  const parts = [
    source,
    marks.limits.some((row) => row.over.length > 0) && `outlined: above today's ${limitName(marks)}`,
    marks.rows !== "Segments" && marks.changes.length > 0 && "load moved from ○ to ●",
    cells.includes(noData) && "hatched: no data",
  ].filter(Boolean);
  return [...parts.map((_, i) => parts.slice(0, parts.length - i).join(" · ")), "History"];
}

function captions(context, frame, place) {
  const { plot } = place;
  const ahead = forecastArea(frame, place);
  context.font = `500 11px ${sans}`;
  context.textAlign = "left";
  const parts = [[pastCaptions(frame), "text2", plot.x, plot.w - ahead.w], [["Forecast (median)", "Forecast"], "forecast", ahead.x, ahead.w]];
  for (const [texts, ink, x, w] of parts) {
    context.fillStyle = token(ink);
    context.fillText(texts.find((text) => context.measureText(text).width + 6 < w) ?? "", x + 2, plot.y - 30);
  }
}

const stepName = (seconds) => (seconds < 60 ? `${seconds} s` : seconds < 3600 ? `${seconds / 60} min` : `${seconds / 3600} h`);

function tierRuler(context, frame, { plot, phone, X }) {
  for (let c = 0; c < frame.columns;) {
    let end = c + 1;
    while (end < frame.columns && frame.tier[end] === frame.tier[c] && frame.kind[end] === frame.kind[c]) end++;
    const [x0, x1] = [plot.x + X[c], plot.x + X[end]];
    const ahead = frame.kind[c] === 1;
    context.fillStyle = token(ahead ? "forecast" : "line-input");
    context.fillRect(x0 + 1, plot.y - 4, Math.max(1, x1 - x0 - 2), ahead ? 2 : 1);
    const long = `${stepName(frame.span[c])} per column`;
    context.font = `11px ${sans}`;
    const text = context.measureText(long).width < x1 - x0 - 30 && (c === 0 || end === frame.columns) ? long : stepName(frame.span[c]);
    if (context.measureText(text).width < x1 - x0 - 4) {
      context.fillStyle = token(ahead ? "forecast" : "text3");
      context.textAlign = "center";
      context.fillText(text, (x0 + x1) / 2, plot.y - 13);
    }
    c = end;
  }
  if (phone) return;
  context.fillStyle = token("text3");
  context.textAlign = "left";
  const heading = frame.marks.limits.length > 0 ? [`× ${limitName(frame.marks)}`, "Past peak"] : ["Row mean"];
  heading.forEach((text, line) => context.fillText(text, plot.x + plot.w + 8, plot.y - 13 - 14 * line));
}

function stripe(context, frame, { plot, Y }) {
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

function rowLabels(context, frame, { plot, phone, Y }) {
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

function rowPeaks(context, frame, { plot, rowSumRoom, Y }) {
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
    if (h >= 11) context.fillText(timesLimit(mark.peak, mark), x + w + 4, y + h / 2);
  }
}

function rowSums(context, frame, { plot, hot, rowSumRoom, Y }) {
  if (rowSumRoom === 0) return;
  const most = Math.sqrt(Math.max(1e-9, ...frame.rowSum.map((v) => (Number.isFinite(v) ? Math.abs(v) : 0))));
  const [plain, behindName] = [fade(token("text2"), 0.62), fade(token("text2"), 0.25)];
  for (let r = 0; r < frame.rows; r++) {
    context.fillStyle = hot.includes(r) && rowName(frame, r) ? behindName : plain;
    const v = Math.abs(frame.rowSum[r]);
    if (v > 0) context.fillRect(plot.x + plot.w + 8, plot.y + Y[r], (Math.sqrt(v) / most) * rowSumRoom, Math.max(1, Y[r + 1] - Y[r]));
  }
}

function columnSums(context, frame, { plot, X, sums }) {
  const most = Math.max(0, ...frame.columnSum.map((v) => (Number.isFinite(v) ? v : 0)));
  for (let c = 0; c < frame.columns; c++) {
    const v = frame.columnSum[c];
    if (!(v > 0)) continue;
    const h = (v / most) * sums.h;
    const w = X[c + 1] - X[c];
    context.fillStyle = frame.kind[c] === 1 ? fade(token("forecast"), 0.5) : fade(token("text2"), 0.55);
    context.fillRect(plot.x + X[c], sums.y + sums.h - h, frame.kind[c] === 1 && w > 5 ? w - 1 : w, h);
  }
  context.fillStyle = token("text3");
  context.font = `11px ${sans}`;
  context.textAlign = "right";
  const [factor, unit] = shownUnit(frame.marks);
  quantity(most * factor, unit).forEach((text, i) => context.fillText(text, plot.x - 6, sums.y + 4 + 11 * i));
  context.fillText("Total", plot.x - 6, sums.y + sums.h - 4);
}

// `now` is the box of the label "now", if there is one.
function axis(context, frame, place, now) {
  const { plot, axisY, sums } = place;
  const boxes = now ? [now] : [];
  if (frame.columns === 0) return boxes;
  const t1 = frame.start[frame.columns - 1] + frame.span[frame.columns - 1] * 1000;
  context.textAlign = "center";
  for (const tick of ticks(frame.start[0], t1, (ms) => timeToX(frame, place, ms))) {
    if (tick.x < 6 || tick.x > plot.w - 2) continue;
    context.fillStyle = fade(token("text2"), tick.day ? 0.55 : 0.22);
    context.fillRect(plot.x + tick.x, sums.y, 1, sums.h + 4);
    const box = { x: plot.x + tick.x - 20, y: axisY, w: 40, h: 16 };
    if (now && overlaps(box, now)) continue;
    boxes.push(box);
    context.font = `${tick.day ? 600 : 400} 11px ${sans}`;
    context.fillStyle = token(tick.day ? "text" : "text2");
    context.fillText(tick.text, plot.x + tick.x, axisY + 8);
  }
  return boxes;
}

function nowLine(context, frame, place) {
  if (frame.columns === 0) return null;
  const { plot, axisY } = place;
  const end = frame.start[frame.columns - 1] + frame.span[frame.columns - 1] * 1000;
  if (frame.now < frame.start[0] || frame.now > end + 120000) return null;
  const x = plot.x + Math.round(frame.first < frame.columns ? place.X[frame.first] : plot.w);
  context.fillStyle = isDark() ? "#FFFFFF" : token("text");
  context.fillRect(x - 1, plot.y - 7, 2, axisY - plot.y + 6);
  return pill(context, `now ${clock(frame.now)}`, x, axisY - 1, { fill: isDark() ? "#F2F5F8" : token("text"), ink: isDark() ? "#0A0D12" : "#FFFFFF", right: place.width });
}

function hotSpots(context, hot, { plot, X, Y }, area) {
  const marks = hot.map((spot) => {
    const [x0, x1] = [plot.x + X[spot.column0], plot.x + X[spot.column1 + 1]];
    const [y0, y1] = [plot.y + Y[spot.row0], plot.y + Y[spot.row1 + 1]];
    return { x: x0 - 3, y: y0 - 4, w: Math.max(10, x1 - x0 + 6), h: Math.max(10, y1 - y0 + 8) };
  });
  context.strokeStyle = token("warn");
  context.lineWidth = 2;
  for (const mark of marks) {
    context.beginPath();
    context.roundRect(mark.x, mark.y, mark.w, mark.h, 4);
    context.stroke();
  }

  const placesOf = (texts) => labelPlaces(marks, texts.map((text) => pillWidth(context, text)), area);
  const full = hot.map((spot) => spot.text);
  const texts = placesOf(full).includes(null) ? hot.map((spot) => spot.brief) : full;
  placesOf(texts).forEach((place, i) => {
    if (place) return void pill(context, texts[i], place.x, place.y, { fill: token("warn"), ink: isDark() ? "#1A1204" : "#FFFFFF", align: "left" });
    // Its words have no room: a tick at the edge tells that there is something in these rows.
    context.fillStyle = token("warn");
    context.fillRect(plot.x + plot.w, marks[i].y + marks[i].h / 2 - 2, 6, 4);
  });
}

function moved(context, frame, { plot, X, Y }) {
  const x0 = plot.x + X[Math.min(frame.first, frame.columns)];
  const marks = [...frame.marks.moved].sort((a, b) => a.row0 - b.row0);
  for (const mark of marks) {
    const [y0, y1] = [plot.y + Y[mark.row0], plot.y + Y[mark.row1 + 1]];
    context.strokeStyle = token("after");
    context.lineWidth = 1.5;
    context.strokeRect(x0 + 1, y0 - 1.5, plot.x + plot.w - x0 - 2, y1 - y0 + 3);
    context.fillStyle = token("after");
    context.fillRect(plot.x - 4, y0 - 1, 3, Math.max(3, y1 - y0 + 2));
  }

  // After all outlines: one of the next rows would be drawn through the words.
  const labels = marks.filter((m) => m.segments > 0).map((mark) => {
    const text = `${mark.segments} ${frame.marks.hasPrimaries ? "slot range" : "segment"}${mark.segments === 1 ? "" : "s"}: ${mark.from} → ${mark.to}`;
    const [w, y] = [pillWidth(context, text), Math.min(plot.y + Y[mark.row1 + 1] + 2, plot.y + plot.h - 20)];
    return { text, w, h: 19, places: [1, 2, 3].map((column) => [plot.x + plot.w - column * (w + 6), y]) };
  });
  for (const { text, x, y } of placeLabels(labels, forecastArea(frame, { plot, X }))) pill(context, text, x, y, { fill: token("after"), ink: isDark() ? "#120A24" : "#FFFFFF", align: "left" });
}

export function drawOverlay(canvas, frame, place, { cell, pins, brush, words, times }) {
  const context = fit(canvas, place.width, place.height);
  const { plot, X, Y, axisY, sums } = place;
  const ink = isDark() ? "#FFFFFF" : token("text");
  for (const pin of pins) outline(context, frame, place, pin, token("accent"));
  if (brush) {
    context.fillStyle = fade(token("accent"), 0.18);
    context.strokeStyle = token("accent");
    context.lineWidth = 1.5;
    const [x0, x1] = [plot.x + X[brush.c0], plot.x + X[brush.c1 + 1]];
    const [y0, y1] = [plot.y + Y[brush.r0], plot.y + Y[brush.r1 + 1]];
    context.fillRect(x0, y0, x1 - x0, y1 - y0);
    context.strokeRect(x0, y0, x1 - x0, y1 - y0);
  }
  if (!cell) return;
  const x = plot.x + (X[cell.c] + X[cell.c + 1]) / 2;
  const y = plot.y + (Y[cell.r] + Y[cell.r + 1]) / 2;
  context.strokeStyle = fade(ink, 0.75);
  context.lineWidth = 1;
  context.setLineDash([3, 3]);
  context.beginPath();
  context.moveTo(Math.round(x) + 0.5, plot.y);
  context.lineTo(Math.round(x) + 0.5, sums.y + sums.h);
  context.moveTo(plot.x, Math.round(y) + 0.5);
  context.lineTo(plot.x + plot.w, Math.round(y) + 0.5);
  context.stroke();
  context.setLineDash([]);
  outline(context, frame, place, cell, ink);
  const v = frame.columnSum[cell.c];
  const most = Math.max(1e-9, ...frame.columnSum.map((s) => (Number.isFinite(s) ? s : 0)));
  context.fillStyle = token("accent");
  if (v > 0) context.fillRect(plot.x + X[cell.c], sums.y + sums.h * (1 - v / most), Math.max(2, X[cell.c + 1] - X[cell.c] - 1), (sums.h * v) / most);
  const row = Math.abs(frame.rowSum[cell.r]);
  const widest = Math.sqrt(Math.max(1e-9, ...frame.rowSum.map((s) => (Number.isFinite(s) ? Math.abs(s) : 0))));
  if (row > 0 && frame.marks.limits.length === 0 && !rowName(frame, cell.r)) {
    const w = (Math.sqrt(row) / widest) * place.rowSumRoom;
    context.fillRect(plot.x + plot.w + 8, plot.y + Y[cell.r] - 1, w, Math.max(3, Y[cell.r + 1] - Y[cell.r] + 2));
  }
  // The cursor's time replaces the labels under it.
  const w = pillWidth(context, words.time);
  context.fillStyle = token("surface");
  for (const box of times.filter((label) => overlaps(label, { x: x - w / 2, y: axisY, w, h: 16 }))) context.fillRect(box.x - 1, axisY - 1, box.w + 2, 19);
  pill(context, words.time, x, axisY - 1, { fill: token("accent"), ink: token("accent-text"), right: place.width, left: 0 });
  pill(context, words.row, plot.x - 18, y - 9, { fill: token("accent"), ink: token("accent-text"), align: "right", left: 0 });
}

function outline(context, frame, { plot, X, Y }, { c, r }, colour) {
  context.strokeStyle = colour;
  context.lineWidth = 2;
  context.strokeRect(plot.x + X[c] - 1, plot.y + Y[r] - 1.5, Math.max(4, X[c + 1] - X[c] + 2), Math.max(5, Y[r + 1] - Y[r] + 3));
}

export function drawLegend(canvas, frame, brightness) {
  const context = fit(canvas, legend.w, legend.h);
  const kind = frame.mode === 1 ? "error" : "heat";
  const colour = ramp(kind);
  const { left, ramp: width } = legend;
  for (let x = 0; x < width; x++) {
    const [r, g, b] = colour[Math.round((x / (width - 1)) * 254)];
    context.fillStyle = `rgb(${r},${g},${b})`;
    context.fillRect(left + x, 4, 1, 10);
  }
  context.strokeStyle = token("line");
  context.strokeRect(left - 0.5, 3.5, width + 1, 11);
  context.font = `10px ${sans}`;
  context.fillStyle = token("text3");
  context.textAlign = "center";
  context.textBaseline = "middle";
  for (const { text, x, w } of legendLabels(frame.top * shownUnit(frame.marks)[0], brightness, kind === "error", (t) => context.measureText(t).width)) context.fillText(text, x + w / 2, 23);
}
