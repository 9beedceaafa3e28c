package io.halcyon.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.Entry;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.Scan;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlRow;
import io.halcyon.client.TransactionContext;
import io.halcyon.core.testing.Eventually;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/// A background workload that runs rounds in sequence and checks every result: no write is lost or
/// applied twice, and no operation fails.
public final class Traffic implements AutoCloseable {
  private static final int KEYS = 12;
  private static final long EACH = 100;

  private final Duration patience;
  private final AtomicBoolean over = new AtomicBoolean();
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final Future<?> rounds;
  private final AtomicLong done = new AtomicLong();

  /// @param round receives the number of completed rounds
  private Traffic(LongConsumer round, Duration patience) {
    this.patience = patience;
    this.rounds =
        thread.submit(() -> {
          while (!over.get()) {
            round.accept(done.get());
            done.incrementAndGet();
          }
        });
  }

  /// Increments counters on all shards, one after the other.
  public static Traffic counting(HalcyonClient shared, Duration patience) {
    HalcyonClient client = shared.withTimeout(patience);
    return new Traffic(
        round -> {
          String counter = "counter" + round % KEYS;
          assertThat(client.increment(counter, 1).value()).as(counter).isEqualTo(round / KEYS + 1);
        },
        patience);
  }

  /// Transfers money between accounts on all shards, and checks the total after each transfer.
  public static Traffic bank(HalcyonClient shared, Duration patience) {
    HalcyonClient client = shared.withTimeout(patience);
    client.transact(txn -> {
      for (int i = 0; i < KEYS; i++) {
        txn.put(account(i), Long.toString(EACH));
      }
      return true;
    });
    return new Traffic(
        round -> {
          transfer(client, account(round), account(round * 7 + 3));
          long sum =
              client.transact(txn ->
                  txn.scan(Scan.prefix("account")).stream().mapToLong(Traffic::number).sum());
          assertThat(sum).as("after %d transfers", round).isEqualTo(KEYS * EACH);
        },
        patience);
  }

  private static void transfer(HalcyonClient client, String from, String to) {
    client.transact(txn -> {
      if (!from.equals(to)) {
        txn.put(from, Long.toString(balance(txn, from) - 1));
        txn.put(to, Long.toString(balance(txn, to) + 1));
      }
      return true;
    });
  }

  private static String account(long number) {
    return "account" + number % KEYS;
  }

  private static long balance(TransactionContext txn, String account) {
    return number(txn.get(account).orElseThrow());
  }

  private static long number(Entry entry) {
    return Long.parseLong(new String(entry.value(), StandardCharsets.UTF_8));
  }

  /// Inserts rows with keys from a sequence, and verifies them by an index lookup and a full scan.
  public static Traffic inserting(HalcyonClient shared, Duration patience) {
    SqlClient sql = shared.withTimeout(patience).sql();
    sql.update("CREATE TABLE ledger (id bigserial PRIMARY KEY, branch int, amount int)");
    sql.update("CREATE INDEX ledger_branch ON ledger (branch)");
    return new Traffic(
        round -> {
          long branch = round % KEYS;
          assertThat(sql.update("INSERT INTO ledger (branch, amount) VALUES (" + branch + ", 1)"))
              .isEqualTo(1);
          SqlRow all = sql.query("SELECT count(*), count(DISTINCT id) FROM ledger").getFirst();
          assertThat(all.getLong(0)).as("rows").isEqualTo(round + 1);
          assertThat(all.getLong(1)).as("different ids").isEqualTo(round + 1);
          SqlRow some =
              sql.query("SELECT sum(amount) FROM ledger WHERE branch = " + branch).getFirst();
          assertThat(some.getLong(0)).as("of branch %d", branch).isEqualTo(round / KEYS + 1);
        },
        patience);
  }

  /// Waits for two more rounds per key.
  public void goesOn() throws Exception {
    long goal = done.get() + 2 * KEYS;
    Eventually.holds(
        goal + " rounds",
        patience,
        () -> {
          if (done.get() < goal && rounds.isDone()) {
            rounds.get();
          }
          return done.get() >= goal;
        });
  }

  @Override
  public void close() {
    over.set(true);
    thread.close();
    try {
      rounds.resultNow();
    } catch (IllegalStateException e) {
      throw new AssertionError("the traffic ended", rounds.exceptionNow());
    }
  }
}
