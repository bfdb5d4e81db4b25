// Draws a frame's cells and their legend, and composes what surrounds them.
import { legend, legendLabels } from "./heatmap-legend.js";
import { shownUnit } from "./heatmap-slots.js";
import { fit, ramp, sans, token } from "./tokens.js";
import { colours, noData, word } from "./heatmap-frame.js";
import { drawHistory } from "./heatmap-history.js";
import { forecastArea } from "./heatmap-layout.js";
import { axis, captions, columnSums, headings, nowLine } from "./heatmap-columns.js";
import { hotSpots, moved } from "./heatmap-marks.js";
import { rowLabels, rowNames, rowPeaks, rowSums, stripe } from "./heatmap-rows.js";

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
  const strength = (code) => (code === noData ? -1 : Math.abs(code - (frame.mode === 1 ? 127 : 0)));
  const line = new Uint32Array(w);
  for (let r = 0; r < frame.rows; r++) {
    const [y0, y1] = [Math.round(Y[r] * ratio.y), Math.round(Y[r + 1] * ratio.y)];
    // A row without a pixel of its own draws nothing; there are many where a view has more rows than pixels.
    if (y0 === y1) continue;
    const gaps = [];
    for (let c = 0, code = noData; c < frame.columns; c++) {
      // Columns that share a pixel show the strongest, so that a short peak stays visible.
      const own = frame.cells[c * frame.rows + r];
      code = left[c] === left[c - 1] && strength(code) > strength(own) ? code : own;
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

// Returns the boxes of the time axis' labels.
export function drawFurniture(canvas, frame, place, spots) {
  const context = fit(canvas, place.width, place.height);
  context.textBaseline = "middle";
  headings(context, frame, place);
  stripe(context, frame, place);
  rowLabels(context, frame, place);
  (frame.marks.limits.length > 0 ? rowPeaks : rowSums)(context, frame, place);
  columnSums(context, frame, place);
  const times = axis(context, frame, place, nowLine(context, frame, place));
  captions(context, frame, place);
  drawHistory(context, frame, place);
  (frame.marks.moved.length > 0 ? moved : rowNames)(context, frame, place);
  // A shard's row has its outline already.
  if (frame.marks.rows === "Segments") hotSpots(context, spots, place, forecastArea(frame, place));
  return times;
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
