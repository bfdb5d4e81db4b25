// A slider that lies along a chart's time axis: its ends, in minutes since 1970, are moments of the chart. The chart's first mark goes with the thumb while it is dragged;
// the page hears of it when it is let go, or moved by a key.
import { clock } from "./time-axis.js";

const thumb = 16;

const sliderOf = (place) => place.parentElement?.querySelector("input[data-along]");

// What is to be drawn: the model, with its first mark under the thumb that somebody holds.
export function held(model, place) {
  const slider = sliderOf(place);
  if (!slider?.matches(":active")) return model;
  const at = slider.value * 60000;
  return { ...model, marks: model.marks.map((m, i) => (i === 0 ? { ...m, at, label: m.label.replace(/\d\d:\d\d.*$/, clock(at)) } : m)) };
}

export function along(layout, place, redraw) {
  const slider = sliderOf(place);
  if (!slider) return;
  const [from, to] = [slider.min, slider.max].map((minutes) => layout.toX(minutes * 60000));
  slider.style.top = `${layout.slider.y}px`;
  slider.style.left = `${from - thumb / 2}px`;
  slider.style.width = `${to - from + thumb}px`;
  slider.oninput = redraw;
}
