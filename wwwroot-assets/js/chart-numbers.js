// Number formats and value axes of the charts and the heatmap. No format uses an exponent. Pure.

const prefixes = ["", "k", "M", "G", "T", "P", "E"];
const smallest = 0.001;

const rounded = (v) => Number(v.toPrecision(3));

// Three significant digits, and an SI prefix for sizes of at least `from`.
function scaled(v, from) {
  if (!Number.isFinite(v)) return ["–", ""];
  let size = rounded(Math.abs(v));
  if (size > 0 && size < smallest) return [v > 0 ? `< ${smallest}` : `> −${smallest}`, ""];
  let power = 0;
  while (size >= (power === 0 ? from : 1000) && power < prefixes.length - 1) [size, power] = [rounded(size / 1000), power + 1];
  if (power > 0 && size >= 1000) return [v > 0 ? "> 999" : "< −999", prefixes[power]];
  return [`${v < 0 ? "−" : ""}${size}`, prefixes[power]];
}

// "0.42", "1230", "96 k".
export const short = (v) => scaled(v, 1e4).join(" ").trim();

// The number and its unit as two strings, for a unit of the API: "mcore", "B/s", "ops/s" and so on.
export function quantity(v, unit) {
  if (unit === "mcore") return Math.abs(v) >= 999.5 ? [short(v / 1000), short(v / 1000) === "1" ? "core" : "cores"] : [short(v), "millicores"];
  if (unit !== "B" && unit !== "B/s") return [short(v), unit];
  const [number, prefix] = scaled(v, 1000);
  return [number, prefix + unit];
}

// Per unit of a chart model: its format, the suffix in tooltips, the finest tick step, and the axis top when all values are 0.
const plain = { write: short, suffix: "", step: smallest, idle: 1 };
const units = {
  percent: { ...plain, write: (v) => `${short(Math.round(v * 100))} %`, step: 0.01 },
  times: { ...plain, write: (v) => `${short(v)}×`, step: 0.01 },
  bytes: { ...plain, write: (v) => quantity(v, "B/s").join(" "), step: 1, idle: 1000 },
  size: { ...plain, write: (v) => quantity(v, "B").join(" "), step: 1, idle: 1000 },
  rate: { ...plain, suffix: "/s" },
  count: { ...plain, step: 1 },
  cores: { ...plain, suffix: " cores" },
  mcore: { ...plain, suffix: " millicores" },
  ops: { ...plain, suffix: " ops/s" },
  ms: { ...plain, suffix: " ms" },
};

export const unitOf = (name) => units[name] ?? plain;

// The smallest of 1, 2, 5, 10, 20 … that is at least `size`.
function roundStep(size) {
  const power = 10 ** Math.floor(Math.log10(size));
  return [1, 2, 5, 10].map((k) => k * power).find((step) => step >= size * (1 - 1e-9));
}

// An axis from `min` to at least `top`, with round ticks and at most `intervals` (3 or more) steps between them.
export function valueAxis(min, top, unit, intervals) {
  const max = min + (top > min ? Math.max(top - min, 2 * unit.step) : unit.idle);
  const step = roundStep(Math.max((max - min) / intervals, unit.step));
  const ticks = [];
  for (let k = Math.ceil(min / step - 1e-9); k * step <= max + step * 1e-9; k++) {
    const value = Number((k * step).toPrecision(12));
    if (unit.write(value) !== ticks.at(-1)?.text) ticks.push({ value, text: unit.write(value) });
  }
  return { min, max, ticks };
}
