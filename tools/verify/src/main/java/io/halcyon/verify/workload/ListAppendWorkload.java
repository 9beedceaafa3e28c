package io.halcyon.verify.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Transactions that read and append to several lists. A list preserves the order of all its
/// writes, so the checker detects nearly every cycle. Some reads are single operations.
final class ListAppendWorkload implements Workload {
  private static final int LISTS = 6;
  private static final int APPENDS_MAX = 40;
  private static final int ACTIONS_MAX = 4;
  private static final int READ_TOGETHER = 40;

  private final TxnLog log;
  private final KeyPool lists = new KeyPool("list", LISTS, APPENDS_MAX);
  private final AtomicLong elements = new AtomicLong();

  ListAppendWorkload(WorkloadContext context) {
    log = new TxnLog(context.operationsMax());
  }

  /// Returns the key prefixes, one for each active list.
  List<String> prefixes() {
    return IntStream.range(0, LISTS).mapToObj(lists::prefix).toList();
  }

  @Override
  public List<Step> opening() {
    return List.of();
  }

  @Override
  public OperationOutcome step(Client client) {
    if (client.chance(15)) {
      String list = lists.look(client.hot(LISTS));
      return log.read(client, reads -> reads.list(list));
    }
    List<Consumer<LoggedTxn>> program = new ArrayList<>();
    int length = 1 + client.random().nextInt(ACTIONS_MAX);
    for (int i = 0; i < length; i++) {
      int slot = client.hot(LISTS);
      if (client.chance(50)) {
        String list = lists.look(slot);
        program.add(txn -> txn.readList(list));
      } else {
        String list = lists.use(slot);
        long element = elements.incrementAndGet();
        program.add(txn -> txn.append(list, element));
      }
    }
    return log.run(client, txn -> program.forEach(action -> action.accept(txn)));
  }

  /// Reads all active lists, either in one operation or twice in a transaction. The second read
  /// uses a timestamp that other transactions have passed.
  OperationOutcome readAll(Client client) {
    List<String> all = IntStream.range(0, LISTS).mapToObj(lists::look).toList();
    if (client.chance(70)) {
      return log.read(client, reads -> reads.lists(all));
    }
    return log.run(
        client,
        txn -> {
          txn.readLists(all);
          txn.readLists(all);
        });
  }

  @Override
  public List<Step> closing() {
    List<String> all = List.copyOf(lists.keys());
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < all.size(); i += READ_TOGETHER) {
      List<String> some = all.subList(i, Math.min(all.size(), i + READ_TOGETHER));
      steps.add(client -> log.read(client, reads -> reads.lists(some)));
    }
    return steps;
  }

  @Override
  public WorkloadHistory history() {
    return new WorkloadHistory.Transactions(log.history());
  }
}
