// Draws what follows the pointer on the heatmap: crosshair, brush and pins.
import { overlaps } from "./chart-labels.js";
import { rowName } from "./heatmap-slots.js";
import { fade, fit, isDark, token } from "./tokens.js";
import { pill, pillWidth } from "./heatmap-pill.js";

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
