package io.halcyon.verify.workload;

import io.halcyon.verify.database.Database;
import io.halcyon.verify.database.PaddedSession;
import io.halcyon.verify.database.Session;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The available workloads.
public enum WorkloadKind {
  BANK("bank", "money is moved between accounts, and the sum never changes", true),
  LIST_APPEND("list-append", "transactions over lists are strictly serializable", true),
  REGISTER("register", "each key is linearizable under put, get, compare-and-set, delete", false),
  LONG_FORK("long-fork", "no two readers disagree on the order of two writes", false),
  WRITE_SKEW("write-skew", "of two transactions that exclude each other one commits", true),
  MONOTONIC("monotonic", "counters only grow, and no increment is lost", false),
  SETS("sets", "what was added to a set is found by every later scan", false),
  CAUSAL_REVERSE("causal-reverse", "a reader that sees a comment sees all earlier ones", false),
  FEED("feed", "a change feed emits every change once and in order", false),
  SQL_BANK("sql-bank", "the same as bank, over rows of a table", true),
  SQL_LIST_APPEND("sql-list-append", "the same as list-append, over rows of a table", true),
  SQL_REGISTER("sql-register", "the same as register, over rows of a table", true),
  SQL_LONG_FORK("sql-long-fork", "the same as long-fork, over rows of a table", true),
  SQL_WRITE_SKEW("sql-write-skew", "the same as write-skew, over rows of a table", true),
  SQL_MONOTONIC("sql-monotonic", "the same as monotonic, over rows of a table", true),
  SQL_SETS("sql-sets", "the same as sets, over rows of a table", true),
  SQL_CAUSAL_REVERSE(
      "sql-causal-reverse", "the same as causal-reverse, over rows of a table", true),
  SQL_FEED("sql-feed", "the same as feed, over rows of a table", true),
  QUEUE("queue", "with SKIP LOCKED each row of a queue is taken once", true),
  SEQUENCE("sequence", "no value of a sequence is given out twice, and they grow", true),
  CONSTRAINTS(
      "constraints", "unique and foreign keys and an index hold while the schema changes", true),
  JOBS("jobs", "the same as sql-list-append, while its table is indexed and rewritten", true),
  SCANS("scans", "the same as sql-list-append, with scans that the shards have cached", true),
  PINNED("pinned", "the same as sql-list-append, while partitions move between tablespaces", true),
  TRIGGERS("triggers", "the same as constraints, by a trigger and an inverted index", true),
  BOOKINGS("bookings", "under an exclusion constraint no room is booked twice", true),
  BULK("bulk", "an update of thousands of indexed rows is atomic and is not lost", true),
  LEDGER("ledger", "a running balance under serial keys counts every deposit once", true),
  FENCING(
      "fencing", "the write of a paused lock holder is refused once it has lost the lock", true),
  STALE_READS("stale-reads", "a stale read sees one snapshot, no older than its bound", true),
  CACHED("cached", "a read of a cached table sees one snapshot, with every earlier write", true),
  SUBSCRIPTION(
      "subscription",
      "a subscriber shows only states that its publisher had, and catches up",
      true),
  STREAMS("streams", "watches, feeds and observers miss no write, and do not stand still", true);

  private final String title;
  private final String promise;
  private final boolean needsTransactions;

  WorkloadKind(String title, String promise, boolean needsTransactions) {
    this.title = title;
    this.promise = promise;
    this.needsTransactions = needsTransactions;
  }

  /// Returns the name by which users select the workload.
  public String title() {
    return title;
  }

  /// Returns a description of the guarantee that the workload tests.
  public String promise() {
    return promise;
  }

  /// Returns whether the workload needs transactions.
  public boolean needsTransactions() {
    return needsTransactions;
  }

  /// Returns the workload of a name; `comments` is causal reverse.
  public static Optional<WorkloadKind> named(String name) {
    if (name.equals("comments")) {
      return Optional.of(CAUSAL_REVERSE);
    }
    return Arrays.stream(values()).filter(kind -> kind.title.equals(name)).findFirst();
  }

  /// Returns all names.
  public static List<String> titles() {
    return Arrays.stream(values()).map(WorkloadKind::title).toList();
  }

  /// Returns a fresh run of the workload.
  public Workload create(WorkloadContext context) {
    Workload workload =
        switch (this) {
          case BANK, SQL_BANK -> new BankWorkload(context);
          case LIST_APPEND, SQL_LIST_APPEND -> new ListAppendWorkload(context);
          case REGISTER, SQL_REGISTER -> new RegisterWorkload(context);
          case LONG_FORK, SQL_LONG_FORK -> new LongForkWorkload(context);
          case WRITE_SKEW, SQL_WRITE_SKEW -> new WriteSkewWorkload(context);
          case MONOTONIC, SQL_MONOTONIC -> new MonotonicWorkload(context);
          case SETS, SQL_SETS -> new SetsWorkload(context);
          case CAUSAL_REVERSE, SQL_CAUSAL_REVERSE -> new CausalReverseWorkload(context);
          case FEED, SQL_FEED -> new FeedWorkload(context);
          case FENCING -> new FencingWorkload(context);
          case STREAMS -> new StreamsWorkload(context);
          case QUEUE -> new QueueWorkload(context);
          case SEQUENCE -> new SequenceWorkload(context);
          case CONSTRAINTS, TRIGGERS -> new ConstraintsWorkload(context, this == TRIGGERS);
          case BOOKINGS -> new BookingsWorkload(context);
          case BULK -> new BulkWorkload(context);
          case LEDGER -> new LedgerWorkload(context);
          case STALE_READS -> new StaleReadsWorkload(context);
          case CACHED -> new CachedWorkload(context);
          case SUBSCRIPTION -> new SubscriptionWorkload(context);
          case JOBS, PINNED -> new JobsWorkload(new ListAppendWorkload(context));
          case SCANS -> new ScansWorkload(new ListAppendWorkload(context));
        };
    return overSql() ? new TableBackedWorkload(workload) : workload;
  }

  /// Returns whether it records calls on single keys; the others record transactions.
  public boolean recordsCalls() {
    return this == REGISTER || this == SQL_REGISTER;
  }

  /// Returns whether the workload's clients use SQL.
  private boolean overSql() {
    return switch (this) {
      case BANK,
          LIST_APPEND,
          REGISTER,
          LONG_FORK,
          WRITE_SKEW,
          MONOTONIC,
          SETS,
          CAUSAL_REVERSE,
          FEED,
          FENCING,
          STREAMS ->
          false;
      case SQL_BANK,
          SQL_LIST_APPEND,
          SQL_REGISTER,
          SQL_LONG_FORK,
          SQL_WRITE_SKEW,
          SQL_MONOTONIC,
          SQL_SETS,
          SQL_CAUSAL_REVERSE,
          SQL_FEED,
          QUEUE,
          SEQUENCE,
          CONSTRAINTS,
          JOBS,
          SCANS,
          PINNED,
          TRIGGERS,
          BOOKINGS,
          BULK,
          LEDGER,
          STALE_READS,
          CACHED,
          SUBSCRIPTION ->
          true;
    };
  }

  /// Returns the session for one of the workload's clients.
  public Session session(Database database, int number) {
    Session plain =
        switch (this) {
          case JOBS -> database.reshapedSession(number);
          case PINNED -> database.pinnedSession(number);
          case SUBSCRIPTION -> database.publishingSession(number);
          case SCANS -> database.scanningSession(number);
          case TRIGGERS -> database.shadowedSession(number);
          default -> overSql() ? database.sqlSession(number) : database.session(number);
        };
    return padsValues() ? new PaddedSession(plain) : plain;
  }

  /// Returns whether values have mixed sizes; increments need plain numbers.
  private boolean padsValues() {
    return this != MONOTONIC && this != SQL_MONOTONIC;
  }
}
