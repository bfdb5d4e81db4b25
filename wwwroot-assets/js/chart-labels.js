// Places labels so that none overlaps another or leaves the drawing. Boxes are {x, y, w, h} in pixels. Pure.

const gap = 5;

export const overlaps = (a, b) => a.x < b.x + b.w + gap && b.x < a.x + a.w + gap && a.y < b.y + b.h && b.y < a.y + a.h;

// Gives each label {w, h, places: [[x, y], …]} the first of its places that is free, moved sideways into the bounds if necessary.
// Earlier labels win; a label without a free place is left out. `obstacles` are boxes that no label may cover.
export function placeLabels(labels, bounds, obstacles = []) {
  const placed = [];
  const isFree = (box) => box.x >= bounds.x && box.y >= bounds.y && box.y + box.h <= bounds.y + bounds.h
    && !placed.some((other) => overlaps(box, other)) && !obstacles.some((other) => overlaps(box, other));
  for (const { places, ...label } of labels) {
    const boxes = places.map(([x, y]) => ({ ...label, x: Math.min(Math.max(x, bounds.x), bounds.x + bounds.w - label.w), y }));
    const free = boxes.find(isFree);
    if (free) placed.push(free);
  }
  return placed;
}

// Cuts a text to a width, with an ellipsis.
export function shorten(text, width, measure) {
  if (measure(text) <= width) return text;
  const letters = [...text];
  while (letters.length > 1 && measure(`${letters.join("")}…`) > width) letters.pop();
  return `${letters.join("")}…`;
}
