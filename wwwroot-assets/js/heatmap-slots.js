// The slots of a segment: from the cluster's own layout where the frame has one, otherwise an equal run.

export function firstSlot(marks, segment) {
  return marks.slots ? parseInt(marks.slots[segment] || "0", 10) : segment * marks.slotsPerSegment;
}

export function slotWords(marks, segment) {
  if (marks.slots) return (marks.slots[segment] || "none").replace(/(\d) (?=\d)/g, "$1, ").replaceAll("-", "–");
  const first = firstSlot(marks, segment);
  return `${first}–${first + marks.slotsPerSegment - 1}`;
}

// CPU is a percentage of one node: what to multiply a frame's values by, and their unit.
export const shownUnit = (marks) => (marks.capacity && marks.unit === "mcore" ? [100 / marks.capacity, "%"] : [1, marks.unit]);

export function cpuText({ capacity }, millicores) {
  if (!capacity) return `${Math.round(millicores)}m`;
  const percent = (100 * millicores) / capacity;
  return `${percent.toFixed(percent > 0 && percent < 9.95 ? 1 : 0)} %`;
}

export function limitName(marks) {
  return marks.rows === "Nodes" || marks.hasPrimaries ? "comfort zone" : "sharding threshold";
}

// Where the values of a column come from.
export function sourceOf({ mode, kind, start, marks }, c) {
  if (mode === 1) return "forecast error";
  if (kind[c]) return "forecast";
  if (start[c] < marks.estimatedUntil) return "estimated or measured";
  return start[c] < marks.generatedUntil ? "generated" : "measured";
}

// "{tenant-3}, slot 4128" for a row whose one segment is dominated by those keys.
export const rowName = (frame, r) => (frame.marks.rows === "Segments" && frame.count[r] === 1 ? frame.marks.names?.[frame.segment[r]] : undefined);
