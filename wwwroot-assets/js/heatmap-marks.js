// Outlines and labels the heatmap's hot spots, and the segments that a plan moves.
import { placeLabels } from "./chart-labels.js";
import { isDark, token } from "./tokens.js";
import { labelPlaces, targetRuns } from "./heatmap-layout.js";
import { pill, pillWidth } from "./heatmap-pill.js";

export function hotSpots(context, hot, { plot, X, Y }, area) {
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

export function moved(context, frame, { plot, rowSumRoom, X, Y }) {
  const [x0, x1] = [plot.x + X[Math.min(frame.first, frame.columns)], plot.x + plot.w];
  const runs = targetRuns(frame.marks.moved);
  context.strokeStyle = context.fillStyle = token("after");
  context.lineWidth = 1;
  for (const run of runs) {
    const [y0, y1] = [plot.y + Y[run.row0], plot.y + Y[run.row1 + 1]];
    context.strokeRect(x0 + 1.5, y0 - 0.5, x1 - x0 - 2, y1 - y0 + 1);
    context.fillRect(plot.x - 4, y0 - 1, 3, Math.max(3, y1 - y0 + 2));
  }
  if (rowSumRoom === 0) return;

  // Beside the plot, where they hide none of the load that has moved.
  const labels = runs.filter((run) => run.segments > 0).map((run) => {
    const text = `${run.segments} ${frame.marks.hasPrimaries ? "slot range" : "segment"}${run.segments === 1 ? "" : "s"} → ${run.to}`;
    const y = plot.y + (Y[run.row0] + Y[run.row1 + 1]) / 2 - 9;
    return { text, w: pillWidth(context, text), h: 18, places: [0, 3, 6, 9].map((shift) => [x1 + 4, y + shift]) };
  });
  for (const { text, x, y } of placeLabels(labels, { x: x1 + 4, y: plot.y - 6, w: rowSumRoom + 8, h: plot.h + 24 })) {
    pill(context, text, x, y, { fill: token("after"), ink: isDark() ? "#120A24" : "#FFFFFF", align: "left" });
  }
}
