import assert from "node:assert/strict";
import process from "node:process";
import test from "node:test";

// The module reads the time zone when it loads.
process.env.TZ = "Europe/Berlin";
const { evenTicks, span } = await import("../../wwwroot-assets/js/time-axis.js");

function texts(from, to, width) {
  const [t0, t1] = [Date.parse(from), Date.parse(to)];
  return evenTicks(t0, t1, (ms) => ((ms - t0) / (t1 - t0)) * width).map((tick) => tick.text);
}

test("ticks have one step, and midnight is named by its day", () => {
  assert.deepEqual(texts("2026-12-18T11:43+01:00", "2026-12-19T10:43+01:00", 300), ["12:00", "18:00", "Sat", "06:00"]);
  assert.deepEqual(texts("2026-12-18T11:43:20+01:00", "2026-12-18T11:46:20+01:00", 300), ["11:44", "11:45", "11:46"]);
});

test("days stay on midnight across a daylight saving change", () => {
  assert.deepEqual(texts("2026-10-23T12:00+02:00", "2026-10-27T12:00+01:00", 300), ["Sat", "Sun", "Mon", "Tue"]);
});

test("long ranges show dates", () => {
  assert.deepEqual(texts("2026-11-01T00:00+01:00", "2026-11-29T00:00+01:00", 224), ["1 Nov", "8 Nov", "15 Nov", "22 Nov", "29 Nov"]);
});

test("a cell's two ends differ, however short or long it is", () => {
  const at = Date.parse("2027-01-01T22:40:10Z");
  assert.deepEqual([10, 300, 86400].map((s) => span(at, s)), ["Fri 23:40:10–23:40:20", "Fri 23:40–23:45", "Fri 23:40–Sat 23:40"]);
});
