// The slots of a segment: from the cluster's own layout where the frame has one, otherwise an equal run.

export function firstSlot(marks, segment) {
  return marks.slots ? parseInt(marks.slots[segment] || "0", 10) : segment * marks.slotsPerSegment;
}

export function slotWords(marks, segment) {
  if (marks.slots) return (marks.slots[segment] || "none").replace(/(\d) (?=\d)/g, "$1, ").replaceAll("-", "–");
  const first = firstSlot(marks, segment);
  return `${first}–${first + marks.slotsPerSegment - 1}`;
}
