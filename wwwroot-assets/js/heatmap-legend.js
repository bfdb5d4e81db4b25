// The numbers under the heatmap's colour ramp. Pure.
import { placeLabels } from "./chart-labels.js";
import { short } from "./chart-numbers.js";

export const legend = { w: 204, h: 30, left: 8, ramp: 186 };

// Labels {text, x, w} for a scale up to `top`. A signed scale has 0 in its middle.
export function legendLabels(top, brightness, signed, measure) {
  const knee = (top / 24) * 2 ** -brightness;
  const share = (v) => (Math.sign(v) * Math.log(1 + Math.abs(v) / knee)) / Math.log(1 + top / knee);
  const power = 10 ** Math.floor(Math.log10(top));
  const round = [1, 0.1, 0.01, 0.001].flatMap((k) => [5, 2, 1].map((digit) => Number((digit * k * power).toPrecision(1))));
  const values = round.filter((v) => v <= top * 1.001 && v >= 0.001).flatMap((v) => (signed ? [v, -v] : [v]));
  const labels = [0, ...values].map((v) => {
    // The widest of a pair decides for both, so that a signed scale stays symmetric.
    const [text, w] = [short(v), measure(short(signed ? -Math.abs(v) : v)) + 2];
    return { text, w, h: 1, places: [[legend.left + legend.ramp * (signed ? 0.5 + share(v) / 2 : share(v)) - w / 2, 0]] };
  });
  return placeLabels(labels, { x: 0, y: 0, w: legend.w - 2, h: 1 });
}
