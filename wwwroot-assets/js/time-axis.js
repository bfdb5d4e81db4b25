// Times as the console writes them, and ticks for an axis whose scale changes from tier to tier.

export const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;

const parts = new Intl.DateTimeFormat("en-GB", {
  timeZone: zone, weekday: "short", day: "numeric", month: "short", year: "numeric", hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23",
});

function split(ms) {
  const found = {};
  for (const part of parts.formatToParts(ms)) found[part.type] = part.value;
  return found;
}

export function clock(ms) {
  const p = split(ms);
  return `${p.hour}:${p.minute}`;
}

export function weekday(ms) { return split(ms).weekday; }

export function dayAndClock(ms) {
  const p = split(ms);
  return `${p.weekday} ${p.hour}:${p.minute}`;
}

export function span(ms, seconds) {
  const end = ms + seconds * 1000;
  if (seconds < 60) return `${dayAndClock(ms)}:${split(ms).second}–${clock(end)}:${split(end).second}`;
  return `${dayAndClock(ms)}–${seconds < 86400 ? clock(end) : dayAndClock(end)}`;
}

export function duration(seconds) {
  const minutes = Math.round(seconds / 60);
  if (seconds < 59.5) return `${Math.round(seconds)} s`;
  if (minutes < 60) return `${minutes} min`;
  if (minutes < 48 * 60) return minutes % 60 === 0 ? `${minutes / 60} h` : `${Math.floor(minutes / 60)} h ${String(minutes % 60).padStart(2, "0")} min`;
  return `${Math.round(minutes / 1440)} d`;
}

// In minutes; each step divides the one before.
const steps = [1440, 720, 360, 180, 60, 30, 15, 5, 1];

// The moments from t0 to t1 at which the local clock shows a multiple of `step` minutes, also across a daylight saving change.
function* multiples(t0, t1, step) {
  const start = new Date(t0);
  for (let minutes = 0; ; minutes += step) {
    const at = new Date(start.getFullYear(), start.getMonth(), start.getDate(), 0, minutes).getTime();
    if (!(at <= t1)) return;
    if (at >= t0) yield at;
  }
}

// Ticks {ms, x, text, day} between t0 and t1, coarse ones first, none nearer than `gap` pixels to another.
export function ticks(t0, t1, toX, gap = 58, finest = 1) {
  const placed = [];
  for (const step of steps.filter((minutes) => minutes >= finest && (t1 - t0) / (minutes * 60000) <= 1500)) {
    for (const ms of multiples(t0, t1, step)) {
      const x = toX(ms);
      if (placed.some((tick) => Math.abs(tick.x - x) < gap)) continue;
      const day = clock(ms) === "00:00";
      placed.push({ ms, x, day, text: !day ? clock(ms) : t1 - t0 > 8 * 86400000 ? `${split(ms).day} ${split(ms).month}` : weekday(ms) });
    }
  }
  return placed.sort((a, b) => a.x - b.x);
}

// Ticks of one step, for a linear axis.
export function evenTicks(t0, t1, toX, gap = 52) {
  const perMinute = ((toX(t1) - toX(t0)) / (t1 - t0)) * 60000;
  return ticks(t0, t1, toX, gap, steps.findLast((minutes) => minutes * perMinute >= gap) ?? steps[0]);
}
