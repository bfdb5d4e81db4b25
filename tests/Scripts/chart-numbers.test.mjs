import assert from "node:assert/strict";
import test from "node:test";
import { quantity, short, unitOf, valueAxis } from "../../wwwroot-assets/js/chart-numbers.js";

const texts = (top, unit, min = 0) => valueAxis(min, top, unitOf(unit), 5).ticks.map((tick) => tick.text);

test("numbers have three digits and a prefix", () => {
  assert.deepEqual(
    [0, 3e-7, -3e-7, 0.0042, -1.234, 1234, 9999, 999999, 2.5e12, 1e30, NaN].map(short),
    ["0", "< 0.001", "> −0.001", "0.0042", "−1.23", "1230", "10 k", "1 M", "2.5 T", "> 999 E", "–"],
  );
});

test("quantities take the unit that fits their size", () => {
  assert.deepEqual(
    [[120, "mcore"], [999.7, "mcore"], [68719476736, "B"], [1500, "B/s"], [12000, "keys"]].map(([v, unit]) => quantity(v, unit).join(" ")),
    ["120 millicores", "1 core", "68.7 GB", "1.5 kB/s", "12 k keys"],
  );
});

test("an idle cluster gets a readable axis", () => {
  assert.deepEqual(texts(1.2e-6, "cores"), ["0", "0.001", "0.002"]);
  assert.deepEqual(texts(0.0004, "percent"), ["0 %", "1 %", "2 %"]);
  assert.deepEqual(texts(0, "bytes"), ["0 B/s", "200 B/s", "400 B/s", "600 B/s", "800 B/s", "1 kB/s"]);
  assert.deepEqual(texts(-Infinity, "count"), ["0", "1"]);
});

test("ticks are round even where the axis does not start on one", () => {
  assert.deepEqual(texts(1, "percent", -0.6), ["−50 %", "0 %", "50 %", "100 %"]);
  assert.deepEqual(texts(1, "percent", 0.3), ["40 %", "60 %", "80 %", "100 %"]);
});

test("every range has two to six distinct ticks without an exponent", () => {
  for (const unit of ["cores", "mcore", "percent", "bytes", "ops", "ms", "count", "unknown"]) {
    for (let top = 1e-15; top < 1e18; top *= 1.7) {
      for (const intervals of [3, 5]) {
        const axis = valueAxis(0, top, unitOf(unit), intervals);
        const found = axis.ticks.map((tick) => tick.text);
        assert.ok(axis.max >= top && found.length >= 2 && found.length <= intervals + 1, `${top} ${unit}: ${found}`);
        assert.equal(new Set(found).size, found.length);
        assert.doesNotMatch(found.join(), /\de|[<>]/);
      }
    }
  }
});
