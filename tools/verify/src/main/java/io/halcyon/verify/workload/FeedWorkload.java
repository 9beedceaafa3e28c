package io.halcyon.verify.workload;

import io.halcyon.checker.transactions.Action;
import io.halcyon.checker.transactions.Elements;
import io.halcyon.verify.database.Follower;
import io.halcyon.verify.database.Follower.Change;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Writes and deletes keys while following a change feed. Some keys are always written in pairs, in
/// one transaction. Each change's previous value must match what the feed delivered before, paired
/// keys must always be equal, and at the end the feed must agree with a scan.
///
/// Some keys are written only once. A write that slips in below the feed's resolved timestamp stays
/// detectable on those, whereas a later write would hide it on a busy key.
///
/// The client that reads the feed records the keys that violate these rules.
final class FeedWorkload implements Workload {
  static final String WRONG = "changes that do not fit";

  private static final String PREFIX = "fed/";
  private static final int KEYS = 24;

  /// Keys below this number are written together with their neighbour.
  private static final int TWINS = 12;

  private final WorkloadContext context;
  private final TxnLog log;
  private final AtomicLong values = new AtomicLong();

  // Held by the client that reads the feed; guards the next two fields.
  private final ReentrantLock following = new ReentrantLock();
  private final Map<Long, String> copy = new HashMap<>();
  private @Nullable Follower follower;

  FeedWorkload(WorkloadContext context) {
    this.context = context;
    log = new TxnLog(context.operationsMax());
  }

  private static String key(long number) {
    return PREFIX + number;
  }

  @Override
  public List<Step> opening() {
    return List.of(this::look);
  }

  @Override
  public OperationOutcome step(Client client) {
    int choice = client.random().nextInt(100);
    int number = client.random().nextInt(KEYS);
    if (choice < 15 && following.tryLock()) {
      try {
        return look(client);
      } finally {
        following.unlock();
      }
    }
    long serial = values.incrementAndGet();
    String value = Long.toString(serial);
    if (choice >= 60 || (number < TWINS && !context.transactions())) {
      return log.tell(client, _ -> client.session().put(key(KEYS + serial), value));
    }
    if (number >= TWINS) {
      return choice < 30
          ? log.tell(client, _ -> client.session().delete(key(number)))
          : log.tell(client, _ -> client.session().put(key(number), value));
    }

    return log.tell(
        client,
        _ ->
            client
                .session()
                .transact(txn -> {
                  txn.put(key(number & ~1), value);
                  txn.put(key(number | 1), value);
                  return true;
                }));
  }

  private OperationOutcome look(Client client) {
    following.lock();
    try {
      return log.tell(client, actions -> actions.add(found(wrong(client))));
    } finally {
      following.unlock();
    }
  }

  private static Action found(Set<Long> wrong) {
    return new Action.ReadList(
        WRONG, Elements.of(wrong.stream().mapToLong(Long::longValue).toArray()));
  }

  /// Applies the feed's new changes, and returns the keys for which they are inconsistent.
  private Set<Long> wrong(Client client) {
    Follower current = follower;
    if (current == null) {
      current = client.session().follow(PREFIX);
      follower = current;
    }
    Set<Long> wrong = new TreeSet<>();
    for (Change change : current.changes()) {
      long number = Long.parseLong(change.key().substring(PREFIX.length()));
      if (!Objects.equals(copy.get(number), change.before())) {
        wrong.add(number);
      }
      if (change.after() == null) {
        copy.remove(number);
      } else {
        copy.put(number, change.after());
      }
    }
    for (long twin = 0; twin < TWINS; twin += 2) {
      if (!Objects.equals(copy.get(twin), copy.get(twin + 1))) {
        wrong.add(twin);
      }
    }
    return wrong;
  }

  @Override
  public List<Step> closing() {
    return List.of(this::compare);
  }

  private OperationOutcome compare(Client client) {
    following.lock();
    try {
      return log.tell(
          client,
          actions -> {
            Set<Long> wrong = wrong(client);
            Map<String, String> found = client.session().scan(PREFIX);
            Map<String, String> delivered = new HashMap<>();
            copy.forEach((number, value) -> delivered.put(key(number), value));
            for (long number = 0; number <= KEYS + values.get(); number++) {
              if (!Objects.equals(found.get(key(number)), delivered.get(key(number)))) {
                wrong.add(number);
              }
            }
            actions.add(found(wrong));
          });
    } finally {
      following.unlock();
    }
  }

  @Override
  public WorkloadHistory history() {
    return new WorkloadHistory.Transactions(log.history());
  }
}
