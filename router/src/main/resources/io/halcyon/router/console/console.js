"use strict";
const $ = id => document.getElementById(id);
const INTERVAL = 2000, POINTS = 60;

function element(name, text, attributes) {
  const made = document.createElement(name);
  if (text != null) made.textContent = text;
  Object.entries(attributes || {}).forEach(([key, value]) => made.setAttribute(key, value));
  return made;
}
function drawn(name, attributes, text) {
  const made = document.createElementNS("http://www.w3.org/2000/svg", name);
  Object.entries(attributes).forEach(([key, value]) => made.setAttribute(key, value));
  if (text != null) made.textContent = text;
  return made;
}
// Neighbouring shards get colours far apart.
const colour = shard => shard === 0 ? "var(--soft)" : `oklch(0.64 0.14 ${(shard * 137.5 + 60) % 360})`;

function size(bytes) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let unit = 0;
  while (bytes >= 1024 && unit < 4) { bytes /= 1024; unit++; }
  return `${unit && bytes < 10 ? bytes.toFixed(1) : Math.round(bytes)} ${units[unit]}`;
}
const millis = seconds => seconds * 1000 < 10 ? (seconds * 1000).toFixed(1) : String(Math.round(seconds * 1000));

// ---- the cluster

function findings(list) {
  const worst = list.some(f => f.severity === "CRITICAL") ? "bad" : list.some(f => f.severity === "WARNING") ? "warn" : "good";
  $("health").className = "pill " + worst;
  $("health").textContent = { bad: "partly unavailable", warn: "needs attention", good: "healthy" }[worst];
  const rows = list.map(f => {
    const row = element("li");
    const kind = { CRITICAL: "bad", WARNING: "warn", NOTICE: "soft" }[f.severity];
    row.append(element("strong", f.where + ": ", { class: kind }), f.what, element("div", f.advice, { class: "soft" }));
    return row;
  });
  $("findings").replaceChildren(...(rows.length ? rows : [element("li", "No problems: every node is serving, and every shard has a leader and all its replicas.", { class: "soft" })]));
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
  const owners = cluster.shards.filter(shard => shard.share > 0);
  for (const shard of owners) {
    arcs.push(arc(at, at + shard.share, 58, 88, shard.id, `s${shard.id}: ${(100 * shard.share).toFixed(1)} %`));
    if (shard.share > 0.03) {
      const [x, y] = point(at + shard.share / 2, 73).split(" ");
      arcs.push(drawn("text", { x, y: Number(y) + 4, "font-size": 11, class: "on-colour" }, `s${shard.id}`));
    }
    at += shard.share;
  }
  $("ring").replaceChildren(...arcs,
    drawn("text", { y: 2, "font-size": 24, "font-weight": 600 }, owners.length),
    drawn("text", { y: 17, "font-size": 10 }, owners.length === 1 ? "shard" : "shards"),
    drawn("text", { y: 31, "font-size": 8.5, opacity: .7 }, `epoch ${cluster.ringEpoch}`));
}

function shards(cluster) {
  $("shards").replaceChildren(...cluster.shards.map(shard => {
    const row = element("tr"), name = element("th", null, { scope: "row" });
    name.append(element("span", null, { class: "dot", style: `background:${colour(shard.id)}` }), `s${shard.id}`);
    row.append(name,
      element("td", shard.id === 0 ? "system" : (100 * shard.share).toFixed(1) + " %", { class: "number" }),
      element("td", shard.leader ? "n" + shard.leader : "none", { class: shard.leader ? "" : "bad" }),
      element("td", shard.behind.toLocaleString("en"), { class: "number" }),
      element("td", size(shard.bytes), { class: "number" }));
    return row;
  }));
}

function nodes(cluster) {
  $("nodes").replaceChildren(...cluster.nodes.map(node => {
    const row = element("tr"), seats = element("td"), place = Object.entries(node.labels).map(([k, v]) => `${k}=${v}`).join(", ");
    for (const replica of node.replicas) {
      const ink = replica.problem ? "var(--bad)" : colour(replica.shard);
      const seat = element("span", replica.shard, {
        class: "seat" + (replica.leads ? " leads" : ""),
        style: `border-color:${ink};color:${ink};` + (replica.leads ? `background:${ink}` : ""),
        title: `s${replica.shard}: ${replica.problem || replica.role.toLowerCase()}` });
      seats.append(seat, " ");
    }
    row.append(element("th", "n" + node.id, { scope: "row" }),
      element("td", node.state, { class: node.state === "active" ? "good" : node.state === "down" ? "bad" : "warn" }),
      element("td", place || "–"), seats,
      element("td", size(node.bytes), { class: "number" }),
      element("td", node.address, { class: "soft" }));
    return row;
  }));
}

function change(cluster) {
  const under = cluster.change;
  // An undo runs during a pause, which outlasts it.
  const paused = under ? under.paused : cluster.rebalancingPaused;
  $("change").hidden = !under && !paused;
  $("change-done").hidden = $("undo").hidden = !under;
  $("pause").textContent = paused ? "Resume" : "Pause";
  $("pause").onclick = () => order(paused ? "resume" : "pause");
  $("change-title").textContent = under ? "Data is moving between shards" : "Rebalancing is paused";
  if (!under) {
    $("change-text").textContent = "";
    return;
  }
  const done = under.vnodes ? (under.vnodes - under.vnodesLeft) / under.vnodes : 0;
  const elapsed = (Date.now() - under.startedMillis) / 1000;
  $("change-done").value = done;
  $("change-text").textContent = `${under.vnodes - under.vnodesLeft} of ${under.vnodes} virtual nodes moved, ${size(under.bytes)} copied`
    + (under.paused ? "; paused" : done > 0 ? `; about ${Math.ceil(elapsed * (1 - done) / done)} s left` : "");
}

async function order(what) {
  try {
    const answer = await fetch("rebalance/" + what, { method: "POST", headers: { "Halcyon-Action": what } });
    $("ordered").textContent = answer.ok ? "" : await answer.text();
  } catch (failure) {
    $("ordered").textContent = `No answer, so it may or may not have happened: ${failure.message}`;
  }
}
$("undo").onclick = () => confirm("Undo this rebalancing and move its data back?") && order("undo");

// ---- what goes on

const time = at => cell("soft", new Date(at).toLocaleTimeString());
const span = ms => ms < 1000 ? `${millis(ms / 1000)} ms` : `${(ms / 1000).toFixed(1)} s`;
const shown = new Map();

function cell(kind, ...content) {
  const made = element("td", null, { class: kind });
  made.append(...content);
  return made;
}
// A table that has not changed is left alone, and with it what somebody has selected in it.
function table(id, items, none, cells) {
  const content = JSON.stringify([items, none]);
  if (shown.get(id) === content) return;
  shown.set(id, content);
  $(id).replaceChildren(...(items.length ? items.map(cells) : [[element("td", none, { class: "soft", colspan: 6 })]]).map(all => {
    const row = element("tr");
    row.append(...all);
    return row;
  }));
}

function happenings(cluster) {
  table("hot", cluster.hot, "Too few requests to sample.", vnode => [
    cell("", element("span", null, { class: "dot", style: `background:${colour(vnode.shard)}` }), `s${vnode.shard}`),
    cell("", element("code", vnode.token.slice(0, 6) + "…", { title: vnode.token })),
    cell("number", Math.round(vnode.rate).toLocaleString("en")), cell("number", `${Math.round(100 * vnode.share)} %`)]);
  table("decisions", cluster.decisions, cluster.whyNoDecisions, each => [
    cell("soft", each.heldBack ? "held back" : new Date(each.atMillis).toLocaleString()),
    cell("", each.action), cell("", each.reason), cell("soft", each.heldBack || "–")]);
  table("events", cluster.events, "None since this router started.", event => [time(event.atMillis), element("td", event.what, { style: "width:100%" })]);
}

function statement(each) {
  const phases = Object.entries(each.millis).filter(([, ms]) => ms > 0), total = phases.reduce((sum, [, ms]) => sum + ms, 0);
  const bar = element("div", null, { class: "bar", "aria-hidden": "true" });
  bar.append(...phases.map(([phase, ms]) => element("span", null, { class: phase, style: `width:${100 * ms / total}%` })));
  return [element("td", each.user, { title: `session ${each.session}` }), cell("wide", element("code", each.sql)), cell("number", span(total)),
    cell("soft", bar, element("small", phases.map(([phase, ms]) => `${phase} ${span(ms)}`).join(" · ")))];
}

async function activity(answer) {
  $("activity").hidden = $("pause").disabled = $("undo").disabled = !answer.ok;
  $("withheld").hidden = answer.ok;
  if (!answer.ok) {
    $("withheld").textContent = await answer.text();
    return;
  }
  const now = await answer.json();
  table("running", now.running, "None at the moment.", each => [cell("", each.phase), ...statement(each)]);
  table("slow", now.slow, "None since this router started.", each => [time(each.atMillis), ...statement(each)]);
  table("conflicts", now.conflicts, "None since this router started.", each => [time(each.atMillis), cell("", each.cause),
    cell("name", element("code", each.key || "–")), cell("number", span(each.waitedMillis)),
    cell("name", element("code", each.other || "–", { title: "For: halcyon admin txn show" })), cell("soft", each.hint)]);
}

// ---- this router's load, from its metrics

const history = { rate: [], p50: [], p99: [], failed: [] };
let before = null;

function counters(text) {
  const now = { at: performance.now(), buckets: new Map(), count: 0, failed: 0 };
  for (const line of text.split("\n")) {
    const bucket = /^halcyon_router_(?:operation|sql_statement)_seconds_bucket\{.*le="([^"]+)".*\} (\S+)/.exec(line);
    if (bucket) {
      const le = bucket[1] === "+Inf" ? Infinity : Number(bucket[1]);
      now.buckets.set(le, (now.buckets.get(le) || 0) + Number(bucket[2]));
    } else if (/^halcyon_router_(operation|sql_statement)_seconds_count/.test(line)) {
      now.count += Number(line.slice(line.lastIndexOf(" ")));
    } else if (line.startsWith("halcyon_router_failures_total")) {
      now.failed += Number(line.slice(line.lastIndexOf(" ")));
    }
  }
  return now;
}
// The bucket in which the share lies, taken as evenly filled.
function quantile(now, then, share) {
  const edges = [...now.buckets.keys()].sort((a, b) => a - b);
  const counts = edges.map(le => now.buckets.get(le) - (then.buckets.get(le) || 0));
  const total = counts[counts.length - 1];
  if (!total) return NaN;
  const at = counts.findIndex(count => count >= share * total);
  if (edges[at] === Infinity) return edges[at - 1];
  const low = at ? edges[at - 1] : 0, below = at ? counts[at - 1] : 0;
  return low + (edges[at] - low) * (share * total - below) / (counts[at] - below);
}
function show(name, value, text, unit) {
  $(name).replaceChildren(Number.isFinite(value) ? text : "–", element("small", unit));
  const line = history[name];
  line.push(Number.isFinite(value) ? value : 0);
  if (line.length > POINTS) line.shift();
  const top = Math.max(...line) || 1;
  $(name + "-line").setAttribute("d", line.map((v, i) => `${i ? "L" : "M"} ${i + POINTS - line.length} ${(19 - 17 * v / top).toFixed(2)}`).join(" "));
}
function load(text) {
  const now = counters(text), then = before;
  before = now;
  if (!then || now.count < then.count) return;
  const seconds = (now.at - then.at) / 1000;
  const rate = (now.count - then.count) / seconds, failed = (now.failed - then.failed) / seconds;
  const p50 = quantile(now, then, .5), p99 = quantile(now, then, .99);
  show("rate", rate, Math.round(rate).toLocaleString("en"), " /s");
  show("p50", p50, millis(p50), " ms");
  show("p99", p99, millis(p99), " ms");
  show("failed", failed, failed && failed < 10 ? failed.toFixed(1) : Math.round(failed).toLocaleString("en"), " /s");
}

// ---- refreshing

async function refresh() {
  try {
    const [cluster, metrics] = await Promise.all([fetch("cluster.json").then(r => r.json()), fetch("metrics").then(r => r.text())]);
    $("cluster").textContent = cluster.clusterId ? `cluster ${cluster.clusterId}` : "no cluster yet";
    findings(cluster.findings); ring(cluster); shards(cluster); nodes(cluster); change(cluster); happenings(cluster); load(metrics);
    await activity(await fetch("activity.json"));
  } catch (failure) {
    $("health").className = "pill bad";
    $("health").textContent = "this router is not responding";
  }
  setTimeout(refresh, INTERVAL);
}
refresh();
