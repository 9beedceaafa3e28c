// Switches between the pages, and polls the documents that the visible one needs.
import { showCluster } from "./cluster.js";
import { $, element } from "./dom.js";
import { showHistory } from "./history.js";
import { showActivity, showConnections, showHotKeys, showJobs, showSlots, showStatements, showSubscriptions, showTables } from "./sql.js";

const TIMEOUT_MILLIS = 20e3;
const links = [...document.querySelectorAll("nav a")];
let page;

function showNoCluster() {
  $("health").className = "pill bad";
  $("health").textContent = "this router is not responding";
}
function enableControls(enabled) {
  $("pause").disabled = $("undo").disabled = !enabled;
}

// Each is polled independently, so that a slow one delays no other.
const sources = [
  { path: "cluster.json", seconds: 2, show: showCluster, fail: showNoCluster },
  { path: "privileged.json", pages: ["overview"], seconds: 10, show: enableControls, fail: () => enableControls(false) },
  { path: "history.json", pages: ["overview", "processes"], seconds: 4, show: showHistory },
  { path: "statements.json", pages: ["statements"], seconds: 4, show: showStatements },
  { path: "cluster-activity.json", pages: ["statements"], seconds: 2, show: showActivity },
  { path: "connections.json", pages: ["connections"], seconds: 2, show: showConnections },
  { path: "tables.json", query: () => "?database=" + encodeURIComponent($("database").value), pages: ["tables"], seconds: 10, show: showTables },
  { path: "hot-keys.json", pages: ["tables"], seconds: 4, show: showHotKeys },
  { path: "jobs.json", pages: ["jobs"], seconds: 2, show: showJobs },
  { path: "subscriptions.json", pages: ["replication"], seconds: 2, show: showSubscriptions },
  { path: "slots.json", pages: ["replication"], seconds: 2, show: showSlots },
];
const isNeeded = source => !source.pages || source.pages.includes(page);

function showPage() {
  const needed = sources.filter(isNeeded), forbidden = needed.some(source => source.forbidden);
  const warnings = [...new Set(needed.flatMap(source => source.warnings ?? []))];
  if ($("warnings").textContent !== warnings.join("")) {
    $("warnings").replaceChildren(...warnings.map(text => element("p", text, { class: "card warn" })));
  }
  for (const link of links) {
    const name = link.hash.slice(1);
    link.setAttribute("aria-current", name === page ? "page" : "false");
    $(name + "-page").hidden = name !== page || forbidden;
  }
  $("range").hidden = !needed.some(source => source.show === showHistory);
}

async function poll(source) {
  clearTimeout(source.timer);
  if (source.busy || document.hidden || !isNeeded(source)) return;
  const url = () => source.path + (source.query?.() ?? ""), asked = url();
  let status = 0, outdated = false;
  source.busy = true;
  try {
    const answer = await fetch(asked, { signal: AbortSignal.timeout(TIMEOUT_MILLIS) });
    status = answer.status;
    if (!answer.ok) throw new Error(await answer.text());
    const report = await answer.json();
    outdated = asked !== url();
    if (!outdated) source.show(report);
    source.warnings = report.warnings;
    source.forbidden = false;
  } catch (failure) {
    if (source.fail) {
      source.fail();
    } else {
      source.forbidden = status === 401 || status === 403;
      source.warnings = [source.forbidden ? failure.message : `This page is out of date: ${status ? failure.message : "the router is not responding."}`];
    }
  }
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
