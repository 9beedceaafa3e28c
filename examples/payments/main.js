// The three commands of a chaos run: setup, run (naive or fixed) and check.
import { randomInt, randomUUID } from "node:crypto";
import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import pg from "pg";
import { payNaively, payOnce, pool } from "./payments.js";

const CUSTOMERS = 8;
const OPENING_CENTS = 100_000_000;

const [command, version] = process.argv.slice(2);
const pay = { naive: payNaively, fixed: payOnce }[version];
const { DATABASE_URL, CHAOS_DIR } = process.env;
if (!DATABASE_URL || !CHAOS_DIR || !(command === "run" ? pay : ["setup", "check"].includes(command))) {
  console.error("usage, under halcyon chaos: node main.js setup | run naive | run fixed | check");
  process.exit(2);
}

// What the customers were told is kept outside the database, so that the check can compare both.
const receipts = join(CHAOS_DIR, "receipts.jsonl");

async function query(text) {
  const client = new pg.Client(DATABASE_URL);
  await client.connect();
  try {
    return await client.query(text);
  } finally {
    await client.end();
  }
}

async function setup() {
  await query(`
    CREATE TABLE accounts (id int PRIMARY KEY, cents bigint NOT NULL);
    CREATE TABLE payments (id uuid PRIMARY KEY);
    INSERT INTO accounts SELECT generate_series(1, ${2 * CUSTOMERS}), ${OPENING_CENTS}`);
}

// Each customer keeps paying a shop. After SIGTERM, the payments in flight are finished.
async function run() {
  let stopping = false;
  let paid = 0;
  process.on("SIGTERM", () => (stopping = true));
  setInterval(() => console.log(`${paid} payments so far`), 5000).unref();
  const customer = async (payer) => {
    while (!stopping) {
      const payment = { id: randomUUID(), payer, payee: CUSTOMERS + payer, cents: randomInt(100, 1000) };
      await pay(payment);
      appendFileSync(receipts, JSON.stringify(payment) + "\n");
      paid++;
    }
  };
  await Promise.all(Array.from({ length: CUSTOMERS }, (_, i) => customer(i + 1)));
  await pool.end();
}

// Every balance must be what the receipts say.
async function check() {
  const payments = readFileSync(receipts, "utf8").trim().split("\n").map((line) => JSON.parse(line));
  const { rows } = await query("SELECT id, cents FROM accounts ORDER BY id");
  const errors = new Map(rows.map(({ id, cents }) => [id, Number(cents) - OPENING_CENTS]));
  for (const { payer, payee, cents } of payments) {
    errors.set(payer, errors.get(payer) + cents);
    errors.set(payee, errors.get(payee) - cents);
  }
  const wrong = [...errors].filter(([, cents]) => cents !== 0);
  for (const [id, cents] of wrong) {
    console.log(`account ${id} has ${Math.abs(cents)} cents too ${cents < 0 ? "few" : "many"}`);
  }
  console.log(`${wrong.length} of ${rows.length} balances disagree with the ${payments.length} receipts`);
  process.exitCode = wrong.length === 0 ? 0 : 1;
}

await { setup, run, check }[command]();
