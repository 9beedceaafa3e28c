// Health, topology and data moves, from cluster.json.
import { $, clockTime, code, colour, column, dot, drawn, element, keyed, numeric, request, show, size, table } from "./dom.js";

function findings({ health, findings: list }) {
  $("health").className = "pill " + ({ healthy: "good", "needs attention": "warn" }[health] ?? "bad");
  show($("health"), health);
  const rows = list.map(f => {
    const row = keyed(element("li"), f.where);
    const kind = { CRITICAL: "bad", WARNING: "warn", NOTICE: "soft" }[f.severity];
    row.append(element("strong", f.where + ": ", { class: kind }), f.what, element("div", f.advice, { class: "soft" }));
    return row;
  });
  show($("findings"), ...(rows.length ? rows : [element("li", "No problems: every node is serving, and every shard has a leader and all its replicas.", { class: "soft" })]));
}

function point(fraction, radius) {
  const angle = 2 * Math.PI * fraction - Math.PI / 2;
  return `${(radius * Math.cos(angle)).toFixed(2)} ${(radius * Math.sin(angle)).toFixed(2)}`;
}
function arc(from, to, inner, outer, shard, title) {
  const large = to - from > 0.5 ? 1 : 0, end = to - from >= 1 ? to - 1e-4 : to;
  const made = drawn("path", {
    d: `M ${point(from, outer)} A ${outer} ${outer} 0 ${large} 1 ${point(end, outer)} L ${point(end, inner)} A ${inner} ${inner} 0 ${large} 0 ${point(from, inner)} Z`,
    fill: colour(shard) });
  made.append(drawn("title", {}, title));
  return made;
}
// Outside the virtual nodes where they lie, inside each shard's share of them.
function ring(cluster) {
  const arcs = cluster.ring.map(([from, to, shard, goal]) => {
    const vnode = arc(from, to, 92, 104, shard, goal === shard ? `s${shard}` : `s${shard}, moving to s${goal}`);
    if (goal !== shard) { vnode.setAttribute("stroke", "var(--text)"); vnode.setAttribute("stroke-width", "1.2"); }
    return vnode;
  });
  let at = 0;
  // The share of a pinned shard is of its own placement group.
  const owners = cluster.shards.filter(shard => shard.share > 0 && !shard.group);
  for (const shard of owners) {
    arcs.push(arc(at, at + shard.share, 58, 88, shard.id, `s${shard.id}: ${(100 * shard.share).toFixed(1)} %`));
    if (shard.share > 0.03) {
      const [x, y] = point(at + shard.share / 2, 73).split(" ");
      arcs.push(drawn("text", { x, y: Number(y) + 4, "font-size": 11, class: "on-colour" }, `s${shard.id}`));
    }
    at += shard.share;
  }
  show($("ring"), ...arcs,
    drawn("text", { y: 2, "font-size": 24, "font-weight": 600 }, owners.length),
    drawn("text", { y: 17, "font-size": 10 }, owners.length === 1 ? "shard" : "shards"),
    drawn("text", { y: 31, "font-size": 8.5, opacity: .7 }, `epoch ${cluster.ringEpoch}`));
}

function shards(cluster) {
  show($("shards"), ...cluster.shards.map(shard => {
    const row = keyed(element("tr"), shard.id), name = element("th", null, { scope: "row" });
    name.append(dot(colour(shard.id)), `s${shard.id}`);
    row.append(name,
      element("td", shard.id === 0 ? "system" : (100 * shard.share).toFixed(1) + (shard.group ? ` % of placement group ${shard.group}` : " %"), { class: "number" }),
      element("td", shard.leader ? "n" + shard.leader : "none", { class: shard.leader ? "" : "bad" }),
      element("td", shard.leader ? shard.behind.toLocaleString("en") : "–", { class: "number" }),
      element("td", size(shard.bytes), { class: "number" }));
    return row;
  }));
}

function nodes(cluster) {
  show($("nodes"), ...cluster.nodes.map(node => {
    const row = keyed(element("tr"), node.id), seats = element("td"), place = Object.entries(node.labels).map(([k, v]) => `${k}=${v}`).join(", ");
    for (const replica of node.replicas) {
      const ink = replica.problem ? "var(--bad)" : colour(replica.shard);
      const seat = element("span", replica.shard, {
        class: "seat" + (replica.leads ? " leads" : ""),
        style: `border-color:${ink};color:${ink};` + (replica.leads ? `background:${ink}` : ""),
        title: `s${replica.shard}: ${replica.problem || replica.role.toLowerCase()}` });
      seats.append(seat, " ");
    }
    row.append(element("th", "n" + node.id, { scope: "row" }),
      element("td", node.state, { class: node.state === "active" ? "good" : ["down", "no answer"].includes(node.state) ? "bad" : "warn" }),
      element("td", place || "–"), seats,
      element("td", node.bytes == null ? "–" : size(node.bytes), { class: "number" }),
      element("td", node.address, { class: "soft" }));
    return row;
  }));
}

function change(cluster) {
  const under = cluster.change;
  // An undo runs during a pause, which outlasts it.
  const paused = under ? under.paused : cluster.rebalancingPaused;
  $("change").hidden = !under && !paused;
  $("change-done").hidden = !under;
  $("undo").hidden = !under || under.undoing;
  show($("pause"), paused ? "Resume" : "Pause");
  $("pause").onclick = () => order(paused ? "resume" : "pause");
  if (!under) {
    show($("change-title"), "Rebalancing is paused");
    show($("change-text"));
    return;
  }
  $("undo").onclick = () => confirm(`Undo this change and move its data back?\n${under.what}`) && order(`undo?started=${under.startedMillis}`);
  const done = under.vnodes ? (under.vnodes - under.vnodesLeft) / under.vnodes : 0;
  $("change-done").value = done;
  show($("change-title"), under.what[0].toUpperCase() + under.what.slice(1));
  show($("change-text"), `${under.vnodes - under.vnodesLeft} of ${under.vnodes} virtual nodes moved, ${size(under.bytes)} copied`
    + (under.paused ? "; paused" : done > 0 ? `; about ${Math.ceil(Math.max(0, under.elapsedMillis) / 1000 * (1 - done) / done)} s left` : ""));
}

// A failure is shown outside the card, which disappears with the move.
async function order(what) {
  let failure = "";
  try {
    const answer = await request("rebalance/" + what, { method: "POST", headers: { "Halcyon-Action": "rebalance" } });
    if (!answer.ok) failure = await answer.text();
  } catch ({ message }) {
    failure = `No answer, so it may or may not have happened: ${message}`;
  }
  show($("ordered"), failure);
  $("ordered").hidden = !failure;
}

const hot = table("hot", ["shard", "token"], [
  column("Shard", "shard", shard => [dot(colour(shard)), `s${shard}`]),
  column("Token", "token", token => element("code", token.slice(0, 6) + "…", { title: token })),
  numeric("Requests/s", "rate"),
  numeric("Share", "share", share => `${Math.round(100 * share)} %`)]);
const colocationGroups = table("colocation-groups", ["group"], [
  column("Group", "group"),
  column("Shard", "shard", shard => [dot(colour(shard)), `s${shard}`]),
  column("Leader", "leader", leader => `n${leader}`),
  numeric("Size", "bytes", size),
  numeric("Requests/s", "rate")]);
const decisions = table("decisions", ["action"], [
  column("When", "atMillis", (at, each) => each.heldBack ? "held back" : new Date(at).toLocaleString(), "soft"),
  column("Change", "action"),
  column("Why", "reason"),
  column("Why not", "heldBack", why => why || "–", "soft")]);
const releases = table("releases", ["process"], [
  column("Process", "process"),
  column("Release", "release", release => release || "–"),
  column("Commit", "commit", code),
  column("Supported cluster versions", "clusterVersions", versions => versions || "–", "soft")]);
const events = table("events", ["atMillis", "what"], [column("When", "atMillis", clockTime, "soft"), column("Event", "what", String, "rest")]);

export function showCluster(cluster) {
  show($("cluster"), cluster.clusterId ? `cluster ${cluster.clusterId}` : "no cluster yet");
  findings(cluster);
  ring(cluster);
  shards(cluster);
  nodes(cluster);
  show($("cluster-version"), cluster.clusterId ? `(cluster version ${cluster.clusterVersion})` : "");
  releases(cluster.releases, "None.");
  change(cluster);
  hot(cluster.hot, "Too few requests to sample.");
  colocationGroups(cluster.colocationGroups, "No colocated table has rows.");
  decisions([...cluster.decisions, ...cluster.tableMoves], cluster.whyNoDecisions);
  events(cluster.events, "None since this router started.");
}
