// Statements, connections, tenants, tables, jobs and replication: the pages for superusers.
import { $, clockTime, code, column, count, duration, element, note, numeric, parent, show, size, table } from "./dom.js";

const SQL = column("Statement", "sql", (text, { tags }) => parent("div", "clipped", code(text), ...tags ? [note(tags)] : []), "wide");
const name = (title, key, detail) => column(title, key, (value, row) =>
  [element("span", value || "–", { title: value }), note(row[detail] ?? "")], "name");

// A table of the first rows of a longer list. `which` says how the server chose them.
function listing(id, identity, which, none, columns) {
  const draw = table(id, identity, columns), footer = note("");
  $(id).after(footer);
  return ({ rows, total }) => {
    draw(rows, none);
    show(footer, total > rows.length ? `${count(rows.length)} of ${count(total)} are shown: ${which}.` : "");
  };
}

// ---- statements

export const showStatements = listing("statement-list", ["sql", "user", "database"], "those with the most total time", "No statements yet.", [
  SQL, name("User, database", "user", "database"), numeric("Calls", "calls"),
  numeric("Total", "totalMillis", duration), numeric("Mean", "meanMillis", duration), numeric("Max", "maxMillis", duration),
  numeric("Rows", "rows"), numeric("Retries", "retries"), numeric("Shards/call", "fanOut")]);

function breakdown(total, { millis }) {
  const phases = Object.entries(millis).filter(([, ms]) => ms > 0);
  const parts = phases.map(([phase, ms]) => element("span", null, { class: phase, style: `width:${100 * ms / total}%` }));
  return [parent("div", "bar", ...parts), note(phases.map(([phase, ms]) => `${phase} ${duration(ms)}`).join(" · "))];
}
const TIMED = [name("User, router", "user", "router"), SQL, numeric("Time", "total", duration), column("Time breakdown", "total", breakdown)];
const running = table("running", ["router", "session"], [column("Phase", "phase"), ...TIMED]);
const slow = table("slow", ["router", "session", "atMillis"], [column("Ended", "atMillis", clockTime, "soft"), ...TIMED]);
const conflicts = table("conflicts", ["router", "atMillis", "key"], [
  column("When", "atMillis", clockTime, "soft"), name("Cause, router", "cause", "router"), column("Key", "key", code, "wide"),
  numeric("Waited", "waitedMillis", duration),
  column("Other transaction", "other", other => element("code", other || "–", { title: "For: halcyon admin txn show" }), "name token"),
  column("Hint", "hint", String, "soft")]);

export function showActivity({ routers }) {
  const merged = (list, order) => routers
    .flatMap(({ address, activity }) => activity[list].map(row =>
      ({ ...row, router: address, total: Object.values(row.millis ?? {}).reduce((sum, ms) => sum + ms, 0) })))
    .sort((a, b) => b[order] - a[order])
    .slice(0, 200);
  running(merged("running", "total"), "None at the moment.");
  slow(merged("slow", "atMillis"), "None since the routers started.");
  conflicts(merged("conflicts", "atMillis"), "None since the routers started.");
}

// ---- connections

const blockers = row => row.blockedBy.map(pid => pid || "a transaction without a session").join(", ");

function state(text, row) {
  if (row.blockedBy.length) return [element("span", "blocked ", { class: "bad" }), note(`by ${blockers(row)}`)];
  return element("span", text, { class: text === "active" ? "good" : text === "idle" ? "soft" : "warn" });
}
const WHO = name("User, database", "user", "database"), CLIENT = name("Application, client", "application", "client");
const DOING = [column("State", "state", state, "state"), numeric("For", "stateMillis", duration), numeric("Transaction", "transactionMillis", duration), SQL];
const connections = listing("connection-list", ["pid"], "blocking, blocked and active ones first", "No SQL connections.",
  [name("PID, router", "pid", "router"), WHO, CLIENT, ...DOING]);
const chains = table("lock-chains", ["pid"], [
  column("PID", "position", (_, { pid, depth }) => element("span", depth ? `└ ${pid}` : pid, { style: `padding-left:${Math.min(depth, 6) * 12}px` })),
  WHO, CLIENT, ...DOING]);

// Lists each blocker, followed by the sessions that wait for it.
function lockChains(rows) {
  const listed = new Map(), blocking = new Set(rows.flatMap(row => row.blockedBy));
  function visit(row, depth) {
    if (listed.has(row.pid)) return;
    listed.set(row.pid, { ...row, depth, position: listed.size });
    rows.filter(other => other.blockedBy.includes(row.pid)).forEach(waiter => visit(waiter, depth + 1));
  }
  rows.filter(row => blocking.has(row.pid) && !row.blockedBy.length).forEach(row => visit(row, 0));
  // The rest are deadlocked, or wait for a session that is not listed.
  rows.filter(row => row.blockedBy.length).forEach(row => visit(row, 0));
  return [...listed.values()];
}

export function showConnections(report) {
  chains(lockChains(report.rows), "No connection is blocked.");
  connections(report);
}

// ---- tenants

const LOAD = numeric("Load", "load", load => load.toFixed(2));
export const showTenants = listing("tenant-list", ["datid", "usesysid"], "those with the most load", "No statements yet.", [
  column("Database, role", "datid", (id, { database, user }) =>
    [id ? element("span", database, { title: database }) : element("span", "key-value calls", { class: "soft" }), note(user ?? "no role")], "name"),
  LOAD, numeric("Running", "running"), numeric("Statements/s", "statementRate"), numeric("Read/s", "readRate"), numeric("Written/s", "writeRate"),
  numeric("Memory", "memory", size), numeric("Temporary files", "temporary", size),
  numeric("Statements", "statements"), numeric("Failed", "failed"), numeric("Time", "totalMillis", duration), numeric("Spilled", "spilled", size)]);
export const showDatabases = listing("database-list", ["datid"], "the largest", "No databases.", [
  column("Database", "database", String, "wide"), numeric("Size", "bytes", size), LOAD, numeric("Statements", "statements"), numeric("Time", "totalMillis", duration)]);

// ---- tables and jobs

const tables = listing("table-list", ["relid"], "those with the most rows read and written", "This database has no tables.", [
  column("Table", "name", (text, row) => [element("span", row.schema + ".", { class: "soft" }), text], "wide"),
  column("Placement", "placement", (text, row) => row.moveReason ? [text, element("span", ` (${row.moveReason})`, { class: "soft" })] : text),
  numeric("Size", "bytes", size), numeric("Estimated rows", "rows"), numeric("Full scans", "seqScans"), numeric("Index scans", "indexScans"),
  numeric("Rows read", "read"), numeric("Inserted", "inserted"), numeric("Updated", "updated"), numeric("Deleted", "deleted")]);
const hotKeys = table("hot-keys", ["key"], [
  column("Key", "key", code, "wide"), column("Shard", "shard", shard => `s${shard}`), numeric("Requests/s", "rate")]);

export function showTables(report) {
  const choice = $("database");
  if (JSON.stringify([...choice.options].map(option => option.value)) !== JSON.stringify(report.databases)) {
    choice.replaceChildren(...report.databases.map(value => element("option", value, { value })));
    choice.value = report.database;
  }
  tables(report);
}
export const showHotKeys = report => hotKeys(report.rows, "Too few requests to sample.");

// The message itself can quote a row, so only the view `source` has it.
const trouble = ({ errorName, errorTable }, source) =>
  `${errorName ?? "an error"}${errorTable ? ` in ${errorTable}` : ""}; ${source} has the message`;

function status(text, job) {
  const kind = { succeeded: "good", failed: "bad", stopped: "bad", retrying: "warn", paused: "warn", canceled: "soft" }[text] ?? "";
  const troubled = (job.hasError || job.errorName) && text !== "canceled";
  if (job.blocked) return [element("span", text, { class: kind }), note("its router cannot use the destination; SHOW JOBS has the message")];
  return [element("span", text, { class: kind }), note(troubled ? trouble(job, job.hasError ? "SHOW JOBS" : "halcyon_subscriptions") : "")];
}

const seconds = value => duration(1000 * Math.max(0, value));

// A job without an end, such as a feed, has a lag in place of a fraction.
function progress(_, { kind, fraction, lagSeconds, hasHighWater, rows, bytes }) {
  const done = [rows ? `${count(rows)} rows` : "", bytes ? size(bytes) : ""].filter(Boolean).join(", ");
  if (lagSeconds != null && kind === "recurring backup" && !hasHighWater) return ["has taken no backup yet", note(done)];
  if (lagSeconds != null) return [kind === "recurring backup" ? `covers up to ${seconds(lagSeconds)} ago` : `${seconds(lagSeconds)} behind`, note(done)];
  return [fraction == null ? "–" : element("progress", null, { value: fraction, title: `${Math.round(100 * fraction)} %` }), note(done)];
}
export const showJobs = listing("job-list", ["id"], "unfinished and recent ones", "No jobs in the last week.", [
  column("Job", "id"), column("Kind", "kind"), column("Status", "status", status, "state"), name("Table or destination, user", "subject", "user"), SQL,
  column("Progress", "status", progress), column("Started", "createdMillis", at => new Date(at).toLocaleString(), "soft"), numeric("Time", "millis", duration)]);

function scheduleState(failures, row) {
  if (!failures) return element("span", "no failure", { class: "good" });
  return [element("span", `the last ${failures === 1 ? "run" : `${count(failures)} runs`} did not succeed`, { class: "bad" }), note(trouble(row, "cron.job_run_details"))];
}
export const showSchedules = listing("schedule-list", ["database", "id"], "failing ones first", "No active schedules.", [
  column("Schedule", "id"), name("Name, database", "name", "database"), column("User", "user"), column("State", "failures", scheduleState, "wide"),
  numeric("Due for", "overdueSeconds", value => value ? seconds(value) : "–")]);

// ---- replication

function subscriptionState(text, row) {
  const kind = { following: "good", stopped: "bad", retrying: "warn", disabled: row.errorName ? "bad" : "soft" }[text] ?? "";
  return [element("span", text, { class: kind }), note(row.errorName ? trouble(row, "halcyon_subscriptions") : "")];
}
export const showSubscriptions = listing("subscription-list", ["name", "database"], "the first by database and name", "No subscriptions.", [
  name("Subscription, database", "name", "database"), column("State", "state", subscriptionState, "wide"),
  numeric("Lag", "lagSeconds", seconds), numeric("Tables copied", "tablesCopied", (copied, row) => `${count(copied)} of ${count(row.tables)}`),
  numeric("Transactions", "transactions")]);

function slotState(status, { active }) {
  const [text, kind] = status === "lost" ? ["lost", "bad"] : active ? ["active", "good"] : ["no reader", "warn"];
  return element("span", text, { class: kind });
}
export const showSlots = listing("slot-list", ["name"], "the first by database and name", "No replication slots.", [
  name("Slot, database", "name", "database"), column("State", "status", slotState, "wide"),
  numeric("Lag and held history", "lagSeconds", seconds), numeric("Lost in", "secondsLeft", seconds)]);
