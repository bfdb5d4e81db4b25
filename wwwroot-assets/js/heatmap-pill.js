// A label on a rounded background.
import { sans } from "./tokens.js";

export function pill(context, text, x, y, { fill, ink, align = "center", bold = true, right = Infinity, left = -Infinity }) {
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

export function pillWidth(context, text) {
  context.font = `600 11px ${sans}`;
  return context.measureText(text).width + 14;
}
