// Groups and words the marks of moves and leader changes. Pure.

const counted = (count, noun) => `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;

// Merges marks that would overlap. `xOf` gives a mark's pixel, and `gap` is the least distance between two groups.
export function groupChanges(marks, xOf, gap) {
  const groups = [];
  for (const mark of marks) {
    const last = groups.at(-1);
    if (!last || xOf(mark) - last.x >= gap) {
      groups.push({ ...mark, x: xOf(mark), lastColumn: mark.column });
      continue;
    }
    for (const count of ["segments", "slots", "leaderChanges", "unplanned"]) last[count] += mark[count];
    last.plans = [...new Set([...last.plans, ...mark.plans])];
    last.lastColumn = mark.column;
  }
  return groups;
}

// "8 segments moved, 1 leader change".
export function changeWords({ segments, slots, leaderChanges }, hasPrimaries) {
  const parts = [];
  if (segments) parts.push(`${hasPrimaries ? counted(slots, "slot") : counted(segments, "segment")} moved`);
  if (leaderChanges) parts.push(counted(leaderChanges, hasPrimaries ? "failover" : "leader change"));
  return parts.join(", ");
}

export const planName = (plan) => `plan ${plan.slice(0, 4)}`;

export function causeWords({ plans, unplanned }) {
  if (plans.length === 0) return "no plan";
  return `${plans.length === 1 ? planName(plans[0]) : "several plans"}${unplanned ? ", and without a plan" : ""}`;
}

// The runs of columns whose shard map is assumed: [first, end].
export function assumedRuns(assumed) {
  const runs = [];
  assumed.forEach((isAssumed, c) => {
    if (!isAssumed) return;
    if (assumed[c - 1]) runs.at(-1)[1] = c + 1;
    else runs.push([c, c + 1]);
  });
  return runs;
}
