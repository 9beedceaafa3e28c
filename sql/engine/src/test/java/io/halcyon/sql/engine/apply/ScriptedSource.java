package io.halcyon.sql.engine.apply;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.subscription.ChangeStream;
import io.halcyon.sql.subscription.Source;
import io.halcyon.sql.subscription.StreamMessage;
import io.halcyon.sql.subscription.StreamMessage.RowChange;
import io.halcyon.sql.subscription.StreamMessage.SourceTable;
import io.halcyon.sql.subscription.StreamMessage.Tuple;
import io.halcyon.sql.value.Lsn;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A source of numbered transactions, whose connections break and which sends transactions again.
///
/// Transaction `n` sets the only row of `head` to `n`, appends `n` to `journal`, which has no key
/// and is truncated now and then, and replaces `n - 3` by `n` in `recent`. Its finish LSN is `10n`,
/// where the previous one ends.
final class ScriptedSource implements Source {
  static final int TRANSACTIONS = 24;
  static final List<String> TABLES = List.of("head", "journal", "recent");
  static final String SCHEMA =
      "create table head (n int primary key); create table journal (n int);"
          + " create table recent (n int primary key)";

  private static final int LSN_STEP = 10;
  private static final int TRUNCATE_EVERY = 11;
  private static final int RECENT = 3;

  /// Two changes of this size are applied as a chunk.
  private static final int LARGE_BYTES = 5 << 20;

  private final RandomGenerator random;
  private final @Nullable ApplyMutation mutation;
  private final Runnable meanwhile;
  private int committed;
  private int snapshot;
  private Lsn confirmed = endOf(0);

  /// @param meanwhile runs whenever the job waits for the source
  ScriptedSource(RandomGenerator random, @Nullable ApplyMutation mutation, Runnable meanwhile) {
    this.random = random;
    this.mutation = mutation;
    this.meanwhile = meanwhile;
  }

  static Lsn endOf(int transaction) {
    return new Lsn((transaction + 1L) * LSN_STEP);
  }

  /// Returns how many transactions lie below an LSN.
  static int countBelow(Lsn lsn) {
    return (int) Math.max(0, lsn.position() / LSN_STEP - 1);
  }

  /// Returns a table's rows after a number of transactions, in ascending order.
  static List<String> rowsAfter(String table, int count) {
    int first =
        switch (table) {
          case "head" -> count;
          case "journal" -> count - count % TRUNCATE_EVERY;
          default -> count - RECENT + 1;
        };
    return IntStream.rangeClosed(Math.max(1, first), count).mapToObj(Integer::toString).toList();
  }

  private void pause() {
    meanwhile.run();
    if (committed < TRANSACTIONS && random.nextInt(4) == 0) {
      committed++;
    }
    if (random.nextInt(50) == 0) {
      throw new SqlError(SqlState.CONNECTION_FAILURE, "the connection has broken");
    }
  }

  @Override
  public String systemId() {
    return "1";
  }

  @Override
  public Lsn confirmedPosition(String slot) {
    return confirmed;
  }

  @Override
  public List<Table> tables(List<String> publications) {
    return Lists.map(TABLES, name -> new Table("public", name, false, List.of("n"), null, -1));
  }

  @Override
  public Lsn beginSnapshot() {
    committed = Math.min(TRANSACTIONS, committed + random.nextInt(3));
    snapshot = committed;
    return endOf(snapshot);
  }

  @Override
  public void copy(Table table, Consumer<byte[]> data) {
    int own = snapshot;
    for (String row : rowsAfter(table.name(), own)) {
      pause();
      data.accept((row + "\n").getBytes(StandardCharsets.UTF_8));
    }
    // Another owner of the job may have taken a snapshot meanwhile.
    snapshot = own;
  }

  ChangeStream stream(Lsn from) {
    int repeated = random.nextInt(3) == 0 ? random.nextInt(4) : 0;
    return new ChangeStream() {
      private final Deque<StreamMessage> unsent = new ArrayDeque<>();
      private int sent = Math.max(0, countBelow(from) - repeated);

      @Override
      public @Nullable StreamMessage next(Duration wait) {
        pause();
        if (unsent.isEmpty() && sent == committed) {
          return random.nextBoolean() ? null : new StreamMessage.Idle(endOf(sent), 1);
        }
        if (unsent.isEmpty()) {
          Lsn finish = endOf(sent++);
          boolean asNew = mutation == ApplyMutation.RESENT_TAKEN_FOR_NEW;
          addTransaction(sent, asNew ? from.max(finish) : finish, unsent);
        }
        StreamMessage message = unsent.remove();
        if (message instanceof StreamMessage.Commit commit
            && mutation == ApplyMutation.CONFIRM_ON_ARRIVAL) {
          confirm(commit.endLsn());
        }
        return message;
      }

      @Override
      public void confirm(Lsn lsn) {
        confirmed = confirmed.max(lsn);
      }

      @Override
      public void close() {}
    };
  }

  private void addTransaction(int n, Lsn finish, Deque<StreamMessage> out) {
    int bytes = random.nextInt(5) == 0 ? LARGE_BYTES : 100;
    out.add(new StreamMessage.Begin(finish));
    out.add(new RowChange(finish, described("head"), n == 1 ? null : row(n - 1), row(n), bytes));
    if (n % TRUNCATE_EVERY == 0) {
      out.add(new StreamMessage.Truncate(finish, List.of(described("journal")), false));
    }
    out.add(new RowChange(finish, described("journal"), null, row(n), bytes));
    out.add(new RowChange(finish, described("recent"), null, row(n), bytes));
    if (n > RECENT) {
      out.add(new RowChange(finish, described("recent"), row(n - RECENT), null, bytes));
    }
    out.add(new StreamMessage.Commit(endOf(n), 1));
  }

  private static SourceTable described(String table) {
    return new SourceTable(
        "public", table, List.of("n"), table.equals("journal") ? List.of() : List.of(0), false);
  }

  private static Tuple row(int n) {
    return new Tuple(List.<@Nullable String>of(Integer.toString(n)), Set.of());
  }

  @Override
  public void connect() {}

  @Override
  public List<String> publications() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Lsn createSlot(String name) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean dropSlot(String name) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Changes follow(String slot, List<String> publications, Lsn from) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long bytesReceived() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void close() {}
}
