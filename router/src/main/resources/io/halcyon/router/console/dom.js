// Builds elements and formats values. Text enters the page only as text nodes and attribute values.
export const $ = id => document.getElementById(id);

// With this header a refused login is reported, where the browser would otherwise wait for a password.
export const request = (url, options) =>
  fetch(url, { ...options, headers: { "X-Requested-With": "fetch", ...options?.headers }, signal: AbortSignal.timeout(20e3) });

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

// Marks a node, so that show() recognizes it wherever it moves among its siblings.
export const keyed = (node, key) => Object.assign(node, { key });

// Replaces only the words that differ, so that a selection of the others stays.
function updateText(node, text) {
  const old = node.data.split(/(?<=\s)|(?=\s)/);
  let at = 0;
  text.split(/(?<=\s)|(?=\s)/).forEach((word, i) => {
    if (word !== old[i]) node.replaceData(at, old[i]?.length ?? 0, word);
    at += word.length;
  });
  node.deleteData(at, node.length);
}

function update(node, model) {
  if (node instanceof Text) return node.data === model.data || updateText(node, model.data);
  node.getAttributeNames().filter(name => !model.hasAttribute(name)).forEach(name => node.removeAttribute(name));
  for (const { name, value } of model.attributes) if (node.getAttribute(name) !== value) node.setAttribute(name, value);
  show(node, ...model.childNodes);
}

// Makes the children of `target` equal to `content`. It keeps the nodes that it can, and with them the selection and
// scroll positions. Listeners of `content` are not copied.
export function show(target, ...content) {
  const identity = node => `${node.nodeName} ${node.key}`, old = Map.groupBy([...target.childNodes], identity);
  const wanted = content.map(each => {
    const model = each instanceof Node ? each : new Text(each), kept = old.get(identity(model))?.shift();
    if (kept && kept !== model) update(kept, model);
    return kept ?? model;
  });
  old.forEach(unused => unused.forEach(node => node.remove()));
  let next = target.firstChild;
  for (const node of wanted) {
    // A move would clear the selection, so the other nodes move around a selected one.
    const stays = node === next || (next && node.parentNode === target && getSelection().containsNode(node, true)
      && next.compareDocumentPosition(node) & Node.DOCUMENT_POSITION_FOLLOWING);
    if (stays) {
      next = node.nextSibling;
    } else {
      const scrolled = [...node.querySelectorAll?.(".clipped") ?? []].map(box => [box, box.scrollTop]);
      target.insertBefore(node, next);
      scrolled.forEach(([box, top]) => box.scrollTop = top);
    }
  }
}

// A column shows format(row[key], row), or a dash without a value, and sorts by row[key].
export const column = (title, key, format = value => value, kind = "") => ({ title, key, format, kind });
export const numeric = (title, key, format = count) => column(title, key, format, "number");

function compare(a, b) {
  return typeof a === "string" ? a.localeCompare(b, "en", { numeric: true }) : (a ?? -1) - (b ?? -1);
}

// Makes a sortable table in the element `id`, whose rows are identified by the fields `identity`. Returns a function of
// its rows and the text for none.
export function table(id, identity, columns) {
  const body = element("tbody");
  let rows = [], none = "Loading …", sorted = null, direction = 1, shown = "";

  function draw() {
    const ordered = sorted ? [...rows].sort((a, b) => direction * compare(a[sorted.key], b[sorted.key])) : rows;
    const lines = ordered.map(row => keyed(parent("tr", "", ...columns.map(({ key, format, kind }) =>
      parent("td", kind, ...[row[key] == null ? "–" : format(row[key], row)].flat()))), JSON.stringify(identity.map(key => row[key]))));
    if (!lines.length) lines.push(parent("tr", "", element("td", none, { class: "soft none", colspan: columns.length })));
    show(body, ...lines);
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
    const content = JSON.stringify([newRows, newNone]);
    if (content === shown) return;
    [rows, none, shown] = [newRows, newNone, content];
    draw();
  };
}
