// A payment service: it moves money between accounts, and retries when the database fails.
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";

const TIMEOUT_MILLIS = 1000;
const ATTEMPTS_MAX = 100;

export const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 10 * TIMEOUT_MILLIS,
  max: 16,
});
pool.on("error", (error) => console.log(`lost an idle connection: ${error.message}`));

// The mistake: an error does not mean that the payment has failed. After a timeout or a lost
// connection (SQLSTATE class 08) it may have committed, and the retry then pays again.
export function payNaively({ payer, payee, cents }) {
  return retry(
    `UPDATE accounts SET cents = cents + CASE id WHEN $1 THEN -$3::int ELSE $3::int END
     WHERE id IN ($1, $2)`,
    [payer, payee, cents],
  );
}

// The fix: the same transaction stores the payment's ID under a unique key. If an earlier attempt
// has committed, the retry finds the ID and moves no money.
export function payOnce({ id, payer, payee, cents }) {
  return retry(
    `WITH fresh AS (INSERT INTO payments VALUES ($4) ON CONFLICT DO NOTHING RETURNING id)
     UPDATE accounts SET cents = cents + CASE id WHEN $1 THEN -$3::int ELSE $3::int END
     WHERE id IN ($1, $2) AND EXISTS (SELECT FROM fresh)`,
    [payer, payee, cents, id],
  );
}

async function retry(statement, values) {
  for (let attempt = 1; ; attempt++) {
    try {
      // The timeout grows, so that a database that is merely slow still gets to answer.
      return await pool.query({ text: statement, values, query_timeout: attempt * TIMEOUT_MILLIS });
    } catch (error) {
      if (attempt === ATTEMPTS_MAX || !isTransient(error)) throw error;
      console.log(`account ${values[0]}: ${error.message}; retrying`);
      await sleep(Math.random() * Math.min(50 * 2 ** attempt, 2000));
    }
  }
}

// A network error, or an SQLSTATE of a connection, a conflict, a lack of resources or a shutdown.
function isTransient(error) {
  return !(error instanceof pg.DatabaseError) || /^(08|40|53|57|25P04)/.test(error.code);
}
