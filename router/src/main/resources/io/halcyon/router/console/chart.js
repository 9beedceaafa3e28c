// A line chart over time. Its legend shows the newest values, or those under the pointer.
import { $, clockTime, dot, drawn, element, keyed, parent, show } from "./dom.js";

// Leaves a gap for null. A lone value becomes a dot.
function path(values, top, height) {
  return values.map((value, i) => {
    if (value == null) return "";
    const point = `${i} ${(100 - 100 * height(value) / height(top)).toFixed(1)}`;
    return values[i - 1] == null ? `M${point}h0` : `L${point}`;
  }).join("");
}

function roundUp(value) {
  const step = 10 ** Math.floor(Math.log10(value));
  return Math.ceil(value / step) * step;
}

// Makes a chart in the element `id`. Returns a function of lines { name, ink, values } and their times.
export function chart(id, title, format, height = value => value) {
  const plot = drawn("svg", { preserveAspectRatio: "none", role: "img", "aria-label": title });
  const cursor = keyed(drawn("path", { class: "cursor" }), "cursor");
  const legend = parent("div", "legend"), scale = parent("div", "axis"), axis = parent("div", "axis");
  $(id).append(element("h2", title), legend, scale, plot, axis);
  let lines = [], times = [], pointer = null;

  function label() {
    if (!times.length) return;
    const at = Math.round((pointer ?? 1) * (times.length - 1));
    cursor.setAttribute("d", pointer == null ? "" : `M${at} 0V100`);
    show(legend, ...lines.map(({ name, ink, values }) => parent("span", "",
      ...(name ? [dot(ink), name + " "] : []), element("strong", values[at] == null ? "–" : format(values[at])))));
    show(axis, element("span", clockTime(times[0])),
      element("strong", pointer == null ? "" : clockTime(times[at])), element("span", clockTime(times.at(-1))));
  }
  plot.onpointermove = event => {
    const box = plot.getBoundingClientRect();
    pointer = Math.min(1, Math.max(0, (event.clientX - box.left) / box.width));
    label();
  };
  plot.onpointerleave = () => {
    pointer = null;
    label();
  };

  return (newLines, newTimes) => {
    times = newTimes;
    lines = newLines.map(line => ({ ...line, values: line.values.slice(-times.length) }));
    const top = roundUp(Math.max(0, ...lines.map(line => Math.max(...line.values))) || 1);
    show(scale, format(top));
    plot.setAttribute("viewBox", `0 0 ${times.length - 1} 100`);
    show(plot, ...lines.map(line => drawn("path", { d: path(line.values, top, height), stroke: line.ink })), cursor);
    label();
  };
}
