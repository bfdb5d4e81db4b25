// Outlines and labels the heatmap's hot spots, and the segments that a plan moves.
import { placeLabels } from "./chart-labels.js";
import { isDark, token } from "./tokens.js";
import { forecastArea, labelPlaces } from "./heatmap-layout.js";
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

export function moved(context, frame, { plot, X, Y }) {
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
