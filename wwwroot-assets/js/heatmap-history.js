// Draws the history of the shard map onto a heatmap: overloads, moves, and the time for which the map is assumed.
import { assumedRuns } from "./heatmap-changes.js";
import { timeToX } from "./heatmap-layout.js";
import { fade, sans, token } from "./tokens.js";

const assumedTexts = ["Shard map not recorded: owners are assumed", "Map not recorded", "?"];
// More lines than these would hide the load.
const mostLines = 40;

export function drawHistory(context, frame, place) {
  context.save();
  lane(context, frame, place);
  overloads(context, frame, place);
  changes(context, frame, place);
  context.restore();
}

function lane(context, frame, { plot, X, lane: { y, h } }) {
  context.font = `11px ${sans}`;
  context.textAlign = "right";
  context.fillStyle = token("text3");
  context.fillText("Moves", plot.x - 6, y + h / 2);
  context.textAlign = "center";
  for (const [first, end] of assumedRuns(frame.assumed)) {
    const w = Math.max(2, X[end] - X[first]);
    context.fillStyle = fade(token("text2"), 0.14);
    context.fillRect(plot.x + X[first], y + 3, w, h - 6);
    context.fillStyle = token("text2");
    context.fillText(assumedTexts.find((text) => context.measureText(text).width + 8 < w) ?? "", plot.x + X[first] + w / 2, y + h / 2);
  }
}

// A halo in the page's colour keeps a line visible on any heat.
function stroke(context, colour, width) {
  for (const [style, lineWidth] of [[token("surface"), width + 2], [colour, width]]) {
    Object.assign(context, { strokeStyle: style, lineWidth });
    context.stroke();
  }
}

function overloads(context, frame, { plot, X, Y }) {
  context.beginPath();
  for (const { row, over } of frame.marks.limits) {
    for (const { column0, column1 } of over) {
      context.rect(plot.x + X[column0] - 2, plot.y + Y[row] - 1, X[column1 + 1] - X[column0] + 4, Y[row + 1] - Y[row] + 2);
    }
  }
  stroke(context, token("warn"), plot.h / frame.rows < 6 ? 1 : 2);
}

// A hollow dot where load left, and a full one where it only arrived.
function changes(context, frame, place) {
  const { plot, Y, lane: { y } } = place;
  const moves = frame.marks.changes.filter((mark) => mark.segments > 0 || mark.plans.length > 0);
  const xOf = (mark) => plot.x + Math.round(timeToX(frame, place, mark.at)) + 0.5;
  context.fillStyle = fade(token("accent"), 0.8);
  for (const mark of moves.slice(-mostLines)) context.fillRect(xOf(mark) - 0.5, plot.y, 1, y - plot.y + 3);

  const radius = plot.h / frame.rows < 10 ? 2 : 3.5;
  for (const mark of frame.marks.rows === "Nodes" ? frame.marks.changes : moves) {
    for (const row of new Set([...mark.fromRows, ...mark.toRows])) {
      context.beginPath();
      context.arc(xOf(mark), plot.y + (Y[row] + Y[row + 1]) / 2, radius, 0, 2 * Math.PI);
      stroke(context, token("accent"), 2);
      context.fillStyle = token(mark.fromRows.includes(row) ? "surface" : "accent");
      context.fill();
    }
  }
}
