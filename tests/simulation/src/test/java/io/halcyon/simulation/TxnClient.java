package io.halcyon.simulation;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.RequestId;
import io.halcyon.txn.coordinator.TxnResult;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A client that runs one transaction at a time. It retries at different routers with the same
/// request id until it learns that the transaction has committed.
final class TxnClient {
  private static final int STATUS_REQUESTS = 3;

  private final SimulatedCluster cluster;
  private final TxnSimulationContext context;
  private final int number;
  private final SimulatedProcess process = new SimulatedProcess();
  private long operations;
  private long attempts;
  private long shownAtBegin;
  private boolean stopped;
  private @Nullable TxnProgram current;
  private TxnResult.@Nullable Committed last;
  private @Nullable RequestId lastRequest;

  TxnClient(SimulatedCluster cluster, TxnSimulationContext context, int number) {
    this.cluster = cluster;
    this.context = context;
    this.number = number;
  }

  void start() {
    cluster.scheduler().after(cluster.scheduler().between(100, 500), process, this::next);
  }

  /// Finishes the transaction in progress and starts no other.
  void stop() {
    stopped = true;
  }

  @Nullable TxnProgram waitingFor() {
    return current;
  }

  /// Runs one program, even if the client was stopped.
  void run(TxnProgram program) {
    shownAtBegin = cluster.oracle().shownMax();
    current = program;
    attempt(program);
  }

  RequestId nextRequest() {
    operations++;
    return new RequestId(number, operations, VirtualClock.EPOCH_MILLIS + nowMillis());
  }

  private long nowMillis() {
    return cluster.scheduler().now() / Scheduler.MILLI;
  }

  private void next() {
    if (!stopped) {
      RandomGenerator random = cluster.scheduler().random();
      TxnStalls stalls = context.stalls();
      if (stalls != null && random.nextInt(4) > 0) {
        run(stalls.program(nextRequest(), random));
      } else if (!context.colocation().groups().isEmpty() && random.nextInt(3) == 0) {
        run(context.colocation().program(nextRequest(), random));
      } else if (context.writingMany() && random.nextBoolean()) {
        run(TxnProgram.large(nextRequest(), context.keysOfLarge(), random));
      } else if (context.lockingFirst() && random.nextBoolean()) {
        run(TxnLockFirst.program(context, nextRequest(), random));
      } else if (context.lockingKeys() && random.nextInt(5) > 0) {
        run(TxnKeyLocks.program(nextRequest(), random));
      } else if (context.holding()) {
        run(
            random.nextBoolean()
                ? TxnHeldRows.program(nextRequest(), random)
                : TxnProgram.inserting(nextRequest(), random));
      } else if (context.oneRoundReads() && random.nextBoolean()) {
        run(TxnIndexReads.program(nextRequest(), random));
      } else if (context.oneRoundReads() && random.nextBoolean()) {
        run(TxnProgram.singleOnHotKey(nextRequest()));
      } else if (context.locking() && random.nextInt(4) > 0) {
        run(TxnProgram.withLockModes(nextRequest(), random));
      } else {
        run(
            context.inserting()
                ? TxnProgram.inserting(nextRequest(), random)
                : TxnProgram.random(nextRequest(), random));
      }
    }
  }

  private void attempt(TxnProgram program) {
    if (!program.equals(current)) {
      return;
    }
    attempts++;
    long attempt = attempts;
    TxnRouter router = router();
    cluster
        .network()
        .send(
            router.process(),
            () ->
                router.run(
                    program,
                    result ->
                        cluster.network().send(process, () -> onResult(program, attempt, result))));
    cluster.scheduler().after(timeout(), process, () -> retry(program, attempt));
  }

  /// Backs off over slow links, where attempts that come faster than they end would contend with
  /// each other without limit.
  private long timeout() {
    if (context.stalls() != null) {
      // A second try would take the locks of the first.
      return cluster.scheduler().nanos(cluster.settings().faultMillis());
    }
    boolean backsOff = cluster.settings().timeScale() > 1 && !cluster.faultsActive();
    return cluster.scheduler().between(150, 1_200) * (backsOff ? 3 : 1);
  }

  private TxnRouter router() {
    return context.routers().get(cluster.scheduler().random().nextInt(context.routers().size()));
  }

  private void retry(TxnProgram program, long attempt) {
    if (attempts == attempt) {
      attempt(program);
    }
  }

  private void onResult(TxnProgram program, long attempt, TxnResult result) {
    if (result instanceof TxnResult.Committed committed) {
      committed(program, committed);
    } else if (result instanceof TxnResult.Failed failed
        && failed.reason() == TxnResult.Reason.TOO_OLD
        && program.equals(current)) {
      // The request is too old for its outcome to be determined.
      current = null;
      next();
    } else if (program.equals(current)) {
      cluster
          .scheduler()
          .after(cluster.scheduler().between(1, 20), process, () -> retry(program, attempt));
    }
  }

  private void committed(TxnProgram program, TxnResult.Committed answer) {
    if (program.request().equals(lastRequest) && !answer.equals(last)) {
      throw new InvariantViolation("two answers to one request: " + last + " and " + answer);
    }
    if (program.equals(current)) {
      context.oracle().acknowledged(program, answer, shownAtBegin);
      current = null;
      last = answer;
      lastRequest = program.request();
      for (int i = 0; i < STATUS_REQUESTS; i++) {
        long later = cluster.scheduler().between(0, 300);
        cluster.scheduler().after(later, process, () -> router().status(program, _ -> {}));
      }
      cluster.scheduler().after(cluster.scheduler().between(0, 15), process, this::next);
    }
  }
}
