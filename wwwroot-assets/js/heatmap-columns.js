// Draws what is above and below the heatmap's columns: captions, sums and the time axis.
import { overlaps } from "./chart-labels.js";
import { quantity } from "./chart-numbers.js";
import { cpuText, limitName, shownUnit } from "./heatmap-slots.js";
import { clock, evenTicks } from "./time-axis.js";
import { fade, isDark, sans, token } from "./tokens.js";
import { noData } from "./heatmap-frame.js";
import { forecastArea, timeToX } from "./heatmap-layout.js";
import { pill } from "./heatmap-pill.js";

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
    marks.rows !== "Segments" && marks.changes.some((mark) => mark.toRows.length > 0) && "load moved from ○ to ●",
    cells.includes(noData) && "hatched: no data",
  ].filter(Boolean);
  return [...parts.map((_, i) => parts.slice(0, parts.length - i).join(" · ")), "History"];
}

export function captions(context, frame, place) {
  const { plot } = place;
  const ahead = forecastArea(frame, place);
  context.font = `500 11px ${sans}`;
  context.textAlign = "left";
  const parts = [[pastCaptions(frame), "text2", plot.x, plot.w - ahead.w], [["Forecast"], "forecast", ahead.x, ahead.w]];
  for (const [texts, ink, x, w] of parts) {
    context.fillStyle = token(ink);
    context.fillText(texts.find((text) => context.measureText(text).width + 6 < w) ?? "", x + 4, plot.y - 15);
    context.fillRect(x, plot.y - 4, w, ink === "forecast" ? 2 : 1);
  }
}

export function headings(context, frame, { plot, phone }) {
  if (phone) return;
  context.fillStyle = token("text3");
  context.textAlign = "left";
  context.font = `11px ${sans}`;
  const limits = [...new Set(frame.marks.limits.map((mark) => `limit ${cpuText(frame.marks, mark.limit)}`))];
  const heading = limits.length > 0 ? [limits.length === 1 ? limits[0] : "limits differ", "Past peak"] : ["Row mean"];
  heading.forEach((text, line) => context.fillText(text, plot.x + plot.w + 8, plot.y - 13 - 14 * line));
}

export function columnSums(context, frame, { plot, X, sums }) {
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
  const total = quantity(most * factor, unit);
  (unit === "%" ? [total.join(" ")] : total).forEach((text, i) => context.fillText(text, plot.x - 6, sums.y + 4 + 11 * i));
  context.fillText("Total", plot.x - 6, sums.y + sums.h - 4);
}

// `now` is the box of the label "now", if there is one.
export function axis(context, frame, place, now) {
  const { plot, axisY, sums } = place;
  const boxes = now ? [now] : [];
  if (frame.columns === 0) return boxes;
  const t1 = frame.start[frame.columns - 1] + frame.span[frame.columns - 1] * 1000;
  context.textAlign = "center";
  for (const tick of evenTicks(frame.start[0], t1, (ms) => timeToX(frame, place, ms))) {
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

export function nowLine(context, frame, place) {
  if (frame.columns === 0) return null;
  const { plot, axisY } = place;
  const end = frame.start[frame.columns - 1] + frame.span[frame.columns - 1] * 1000;
  if (frame.now < frame.start[0] || frame.now > end + 120000) return null;
  const x = plot.x + Math.round(frame.first < frame.columns ? place.X[frame.first] : plot.w);
  context.fillStyle = isDark() ? "#FFFFFF" : token("text");
  context.fillRect(x - 1, plot.y - 7, 2, axisY - plot.y + 6);
  return pill(context, `now ${clock(frame.now)}`, x, axisY - 1, { fill: isDark() ? "#F2F5F8" : token("text"), ink: isDark() ? "#0A0D12" : "#FFFFFF", right: place.width });
}
