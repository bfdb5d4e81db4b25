// The slots of a segment: from the cluster's own layout where the frame has one, otherwise an equal run.

export function firstSlot(marks, segment) {
  return marks.slots ? parseInt(marks.slots[segment] || "0", 10) : segment * marks.slotsPerSegment;
}

export function slotWords(marks, segment) {
  if (marks.slots) return (marks.slots[segment] || "none").replace(/(\d) (?=\d)/g, "$1, ").replaceAll("-", "–");
  const first = firstSlot(marks, segment);
  return `${first}–${first + marks.slotsPerSegment - 1}`;
}

// With primaries, CPU is a percentage of one primary: what to multiply a frame's values by, and their unit.
export const shownUnit = (marks) => (marks.capacity && marks.unit === "mcore" ? [100 / marks.capacity, "%"] : [1, marks.unit]);

// "{tenant-3}, slot 4128" for a row whose one segment is dominated by those keys.
export const rowName = (frame, r) => (frame.marks.rows === "Segments" && frame.count[r] === 1 ? frame.marks.names?.[frame.segment[r]] : undefined);
