// The cluster's load and each process's resources, from history.json.
import { chart } from "./chart.js";
import { $, colour, column, count, dot, duration, element, numeric, size, table } from "./dom.js";

const perSecond = value => `${count(value)} /s`;
const mebibytes = value => size(value * 2 ** 20);
const outOf = (format, key, formatLimit = format) =>
  (value, row) => [format(value), element("span", ` of ${formatLimit(row[key])}`, { class: "soft" })];

const requests = chart("requests-chart", "Statements and operations", perSecond);
const latency = chart("latency-chart", "Latency, logarithmic scale", duration, ms => Math.log1p(10 * ms));
const errors = chart("errors-chart", "Errors", perSecond);
const connections = chart("connections-chart", "SQL connections", count);
const resources = Object.entries({
  cpuCores: chart("cpu-chart", "CPU, in cores", cores => cores.toFixed(2)),
  residentMiB: chart("resident-chart", "Resident memory", mebibytes),
  heapMiB: chart("heap-chart", "Java heap", mebibytes),
  diskFreeMiB: chart("disk-chart", "Free disk", mebibytes),
});
const processes = table("process-list", ["name", "address"], [
  column("Process", "name", (name, row) => [dot(row.ink), name]),
  column("Address", "address", String, "soft"),
  column("State", "answered", up => element("span", up ? "up" : "no answer", { class: up ? "good" : "bad" })),
  numeric("Uptime", "uptimeMillis", duration),
  numeric("CPU cores", "cpuCores", outOf(cores => cores.toFixed(2), "cores", count)),
  numeric("Memory", "residentMiB", mebibytes),
  numeric("Heap", "heapMiB", outOf(mebibytes, "heapMaxMiB")),
  numeric("Free disk", "diskFreeMiB", outOf(mebibytes, "diskCapacityMiB"))]);

export function showHistory(history) {
  const { load, endMillis, stepMillis } = history, ink = "var(--accent)";
  const length = $("range").value * 60e3 / stepMillis;
  const times = Array.from({ length }, (_, i) => endMillis - (length - 1 - i) * stepMillis);
  requests([{ ink, values: load.requests }], times);
  latency([{ name: "p50", ink, values: load.p50Millis }, { name: "p99", ink: "var(--warn)", values: load.p99Millis }], times);
  errors([{ ink: "var(--bad)", values: load.errors }], times);
  connections([{ ink, values: load.connections }], times);

  const rows = history.processes.map((process, i) => ({ ...process, ink: colour(i + 1) }));
  for (const [key, draw] of resources) {
    draw(rows.map(row => ({ name: row.name === "router" ? row.address : row.name, ink: row.ink, values: row[key] })), times);
    rows.forEach(row => row[key] = row.answered ? row[key].at(-1) : null);
  }
  processes(rows, "None.");
  $("range").onchange = () => showHistory(history);
}
