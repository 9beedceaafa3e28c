// Switches between the pages, and polls the documents that the visible one needs.
import { showCluster } from "./cluster.js";
import { $, element, keyed, request, show } from "./dom.js";
import { showHistory } from "./history.js";
import { showActivity, showConnections, showDatabases, showHotKeys, showJobs, showSchedules, showSlots, showStatements, showSubscriptions, showTables, showTenants } from "./sql.js";

const LATE_MILLIS = 6e3;
const links = [...document.querySelectorAll("nav a")];
let page;
// The browser forgets a refused password, so polling ends until a reload.
let refusal;

function showNoCluster(status) {
  $("health").className = "pill bad";
  show($("health"), status === 401 ? "login refused" : status ? "state unknown" : "this router is not responding");
}
function enableControls(enabled) {
  $("pause").disabled = $("undo").disabled = !enabled;
}

// Each is polled independently, so that a slow one delays no other.
const sources = [
  { path: "cluster.json", seconds: 2, show: showCluster, fail: showNoCluster },
  { path: "privileged.json", pages: ["overview"], optional: true, seconds: 10, show: enableControls, fail: () => enableControls(false) },
  { path: "history.json", pages: ["overview", "processes"], seconds: 4, show: showHistory },
  { path: "statements.json", pages: ["statements"], seconds: 4, show: showStatements },
  { path: "cluster-activity.json", pages: ["statements"], seconds: 2, show: showActivity },
  { path: "connections.json", pages: ["connections"], seconds: 2, show: showConnections },
  { path: "tenants.json", pages: ["tenants"], seconds: 2, show: showTenants },
  { path: "databases.json", pages: ["tenants"], seconds: 10, show: showDatabases },
  { path: "tables.json", query: () => "?database=" + encodeURIComponent($("database").value), pages: ["tables"], seconds: 10, show: showTables },
  { path: "hot-keys.json", pages: ["tables"], seconds: 4, show: showHotKeys },
  { path: "jobs.json", pages: ["jobs"], seconds: 2, show: showJobs },
  { path: "schedules.json", pages: ["jobs"], seconds: 4, show: showSchedules },
  { path: "subscriptions.json", pages: ["replication"], seconds: 2, show: showSubscriptions },
  { path: "slots.json", pages: ["replication"], seconds: 2, show: showSlots },
];
const isNeeded = source => !source.pages || source.pages.includes(page);

function showPage() {
  const needed = sources.filter(isNeeded), forbidden = Boolean(refusal) || needed.some(source => source.forbidden);
  if (refusal) showNoCluster(401);
  const warnings = refusal ? [refusal] : [...new Set(needed.flatMap(source => source.warnings ?? []))];
  show($("warnings"), ...warnings.map(text => keyed(element("p", text, { class: "card warn" }), text)));
  for (const link of links) {
    const name = link.hash.slice(1);
    link.setAttribute("aria-current", name === page ? "page" : "false");
    $(name + "-page").hidden = name !== page || forbidden;
  }
  $("range").hidden = !needed.some(source => source.show === showHistory);
}

function warning(status, message) {
  return status === 403 ? message : `This page is out of date: ${status ? message : "the router is not responding."}`;
}

async function poll(source) {
  clearTimeout(source.timer);
  if (refusal || source.busy || document.hidden || !isNeeded(source)) return;
  const url = () => source.path + (source.query?.() ?? ""), asked = url();
  let status = 0, outdated = false;
  source.busy = true;
  const late = setTimeout(() => {
    if (!source.failed) source.warnings = ["This page is out of date: the router is slow to respond."];
    showPage();
  }, LATE_MILLIS);
  try {
    const answer = await request(asked);
    status = answer.status;
    if (!answer.ok) throw new Error(await answer.text());
    const report = await answer.json();
    outdated = asked !== url();
    if (!outdated) source.show(report);
    source.warnings = report.warnings;
    source.failed = source.forbidden = false;
  } catch (failure) {
    source.fail?.(status);
    source.failed = true;
    source.forbidden = !source.optional && status === 403;
    source.warnings = source.optional ? [] : [warning(status, failure.message)];
    if (status === 401) refusal ??= `The router refuses your login: ${failure.message.trim()}. Reload the page to log in again.`;
  }
  clearTimeout(late);
  source.busy = false;
  source.timer = setTimeout(poll, outdated ? 0 : source.seconds * 1000, source);
  showPage();
}

function refresh() {
  page = (links.find(link => link.hash === location.hash) ?? links[0]).hash.slice(1);
  showPage();
  sources.forEach(poll);
}
window.onhashchange = document.onvisibilitychange = $("database").onchange = refresh;
refresh();
