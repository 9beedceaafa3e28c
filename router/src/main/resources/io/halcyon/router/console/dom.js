// Builds elements and formats values. Text enters the page only as text nodes and attribute values.
export const $ = id => document.getElementById(id);

export function element(name, text, attributes) {
  const made = document.createElement(name);
  if (text != null) made.textContent = text;
  Object.entries(attributes || {}).forEach(([key, value]) => made.setAttribute(key, value));
  return made;
}
export function drawn(name, attributes, text) {
  const made = document.createElementNS("http://www.w3.org/2000/svg", name);
  Object.entries(attributes).forEach(([key, value]) => made.setAttribute(key, value));
  if (text != null) made.textContent = text;
  return made;
}
// Neighbouring shards get colours far apart.
export const colour = shard => shard === 0 ? "var(--soft)" : `oklch(0.64 0.14 ${(shard * 137.5 + 60) % 360})`;

export function size(bytes) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let unit = 0;
  while (bytes >= 1024 && unit < 4) { bytes /= 1024; unit++; }
  return `${unit && bytes < 10 ? bytes.toFixed(1) : Math.round(bytes)} ${units[unit]}`;
}
export const count = value => (value < 10 ? Number(value.toFixed(1)) : Math.round(value)).toLocaleString("en");

export function duration(ms) {
  if (ms < 1000) return `${ms < 1 ? ms.toFixed(2) : count(ms)} ms`;
  if (ms < 120e3) return `${count(ms / 1e3)} s`;
  if (ms < 7200e3) return `${count(ms / 60e3)} min`;
  return ms < 172800e3 ? `${count(ms / 3600e3)} h` : `${count(ms / 86400e3)} d`;
}
export const clockTime = at => new Date(at).toLocaleTimeString();
export const dot = ink => element("span", null, { class: "dot", style: `background:${ink}` });
export const code = text => element("code", text || "–");
export const note = text => element("small", text, { class: "soft note" });

export function parent(name, kind, ...content) {
  const made = element(name, null, { class: kind });
  made.append(...content);
  return made;
}

// A column shows show(row[key], row), or a dash without a value, and sorts by row[key].
export const column = (title, key, show = value => value, kind = "") => ({ title, key, show, kind });
export const numeric = (title, key, show = count) => column(title, key, show, "number");

function compare(a, b) {
  return typeof a === "string" ? a.localeCompare(b, "en", { numeric: true }) : (a ?? -1) - (b ?? -1);
}

// Makes a sortable table in the element `id`. Returns a function of its rows and the text for none.
export function table(id, columns) {
  const body = element("tbody");
  let rows = [], none = "Loading …", sorted = null, direction = 1, shown = "";

  function draw() {
    const ordered = sorted ? [...rows].sort((a, b) => direction * compare(a[sorted.key], b[sorted.key])) : rows;
    const lines = ordered.map(row => parent("tr", "", ...columns.map(({ key, show, kind }) =>
      parent("td", kind, ...[row[key] == null ? "–" : show(row[key], row)].flat()))));
    if (!lines.length) lines.push(parent("tr", "", element("td", none, { class: "soft none", colspan: columns.length })));
    body.replaceChildren(...lines);
  }

  const headings = columns.map(each => {
    const button = element("button", each.title), heading = parent("th", each.kind, button);
    button.onclick = () => {
      direction = sorted === each ? -direction : each.kind === "number" ? -1 : 1;
      sorted = each;
      headings.forEach(other => other.removeAttribute("aria-sort"));
      heading.setAttribute("aria-sort", direction > 0 ? "ascending" : "descending");
      draw();
    };
    return heading;
  });
  $(id).append(parent("table", "", parent("thead", "", parent("tr", "", ...headings)), body));
  draw();

  return (newRows, newNone) => {
    const content = JSON.stringify([newRows, newNone]), selection = getSelection();
    // Redrawing would clear the text that the user is about to copy.
    if (content === shown || (!selection.isCollapsed && body.contains(selection.anchorNode))) return;
    [rows, none, shown] = [newRows, newNone, content];
    draw();
  };
}
