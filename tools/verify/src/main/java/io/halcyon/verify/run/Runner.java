package io.halcyon.verify.run;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.verify.database.Database;
import io.halcyon.verify.database.Session;
import io.halcyon.verify.workload.Client;
import io.halcyon.verify.workload.HistoryChecker;
import io.halcyon.verify.workload.OperationOutcome;
import io.halcyon.verify.workload.Workload;
import io.halcyon.verify.workload.WorkloadContext;
import io.halcyon.verify.workload.WorkloadKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Runs workloads concurrently against a database while faults are injected.
///
/// Each workload first runs its opening steps. Then its clients, one virtual thread each, issue
/// operations until the time is over. The final reads run when every client has stopped and every
/// fault is healed. An ambiguous operation is recorded as such, and its client continues as a new
/// process.
///
/// For one run; driven by one thread.
public final class Runner {
  private static final Duration TICK = Duration.ofSeconds(1);

  /// The timeout for the first response, which is shorter than those for a cluster under faults.
  private static final Duration FIRST_RESPONSE_TIMEOUT = Duration.ofSeconds(10);

  private final RunSpec spec;
  private final Database database;
  private final RunClock clock;
  private final Watcher watcher;
  private final FaultLog faults;
  private final StopSignal stop = new StopSignal();
  private final List<WorkloadRun> workloadRuns = new ArrayList<>();
  private int sessions;

  public Runner(RunSpec spec, Database database, PhysicalClock clock, Watcher watcher) {
    this.spec = spec;
    this.database = database;
    this.clock = new RunClock(clock);
    this.watcher = watcher;
    this.faults = new FaultLog(this.clock, this::report);
  }

  /// Runs the workloads and checks their histories.
  ///
  /// @throws HalcyonException if no router responds at the start
  /// @throws IllegalStateException if fault injection failed, leaving the cluster in an unknown
  ///   state
  public Verification run(
      List<WorkloadKind> kinds, FaultInjector faultInjector, HistoryChecker checker)
      throws InterruptedException {
    boolean transactions = servesTransactions();
    for (WorkloadKind kind : kinds) {
      runOpening(kind, transactions);
    }
    List<WorkloadRun> running = workloadRuns.stream().filter(WorkloadRun::isRunnable).toList();
    Consumer<String> step = kinds.isEmpty() ? _ -> {} : this::report;
    step.accept(
        "running: "
            + String.join(", ", running.stream().map(each -> each.kind().title()).toList()));
    runWithFaults(running, faultInjector);
    step.accept("final reads");
    for (WorkloadRun workloadRun : running) {
      runClosing(workloadRun);
    }
    Duration length = now();
    step.accept("checking the histories");
    List<WorkloadReport> reports =
        workloadRuns.stream().map(workloadRun -> workloadRun.check(checker)).toList();
    return new Verification(spec.seed(), length, reports, faults.faults());
  }

  /// Retries until a router responds.
  private boolean servesTransactions() throws InterruptedException {
    long until = clock.monotonicNanos() + FIRST_RESPONSE_TIMEOUT.toNanos();
    while (true) {
      try {
        return database.servesTransactions();
      } catch (HalcyonException e) {
        if (clock.monotonicNanos() >= until || stop.await(TICK)) {
          throw e;
        }
      }
    }
  }

  private void runOpening(WorkloadKind kind, boolean transactions) throws InterruptedException {
    WorkloadContext context =
        new WorkloadContext(spec.operationsMax() + WorkloadRun.SPARE, transactions);
    Workload workload = kind.create(context);
    WorkloadRun workloadRun = new WorkloadRun(kind, workload, spec.operationsMax());
    workloadRuns.add(workloadRun);
    if (kind.needsTransactions() && !transactions) {
      workloadRun.recordGap("not run: the cluster does not serve transactions");
      return;
    }
    ClientLoop opener = loop(workloadRun, 0);
    long until = clock.monotonicNanos() + spec.phaseTimeout().toNanos();
    for (Workload.Step step : workload.opening()) {
      if (!opener.insist(step, until)) {
        workloadRun.recordGap(
            "not run: its first writes did not succeed within " + seconds(spec.phaseTimeout()));
        return;
      }
    }
  }

  private void runWithFaults(List<WorkloadRun> running, FaultInjector faultInjector)
      throws InterruptedException {
    List<Thread> clients = new ArrayList<>();
    for (WorkloadRun workloadRun : running) {
      for (int number = 1; number <= spec.clients(); number++) {
        clients.add(start("verify-client", loop(workloadRun, number), workloadRun));
      }
    }
    List<Throwable> failures = new ArrayList<>();
    Thread disturbing =
        Thread.ofVirtual()
            .name("verify-faults")
            .uncaughtExceptionHandler((_, failure) -> {
              failures.add(failure);
              stop.signal();
            })
            .start(() -> {
              try {
                faultInjector.run(stop, faults);
                if (faultInjector.endsRun()) {
                  stop.signal();
                }
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
    awaitEnd(running, clients, faultInjector, disturbing);
    stop.signal();
    for (Thread client : clients) {
      client.join();
    }
    disturbing.join();
    if (!failures.isEmpty()) {
      throw new IllegalStateException(
          "the faults did not go on: " + failures.getFirst().getMessage(), failures.getFirst());
    }
  }

  private static Thread start(String name, Runnable body, WorkloadRun workloadRun) {
    return Thread.ofVirtual()
        .name(name)
        .uncaughtExceptionHandler((_, crash) ->
            workloadRun.recordGap(
                "a client ended by itself, which is a bug of the client library: " + crash))
        .start(body);
  }

  private void awaitEnd(
      List<WorkloadRun> running, List<Thread> clients, FaultInjector injector, Thread disturbing)
      throws InterruptedException {
    long end = clock.monotonicNanos() + spec.length().toNanos();
    while ((clock.monotonicNanos() < end || (injector.prolongsRun() && disturbing.isAlive()))
        && !stop.isNow()
        && (clients.stream().anyMatch(Thread::isAlive)
            || (injector.hasTraffic() && disturbing.isAlive()))) {
      long left = end - clock.monotonicNanos();
      stop.await(left > 0 && left < TICK.toNanos() ? Duration.ofNanos(left) : TICK);
      long succeeded = 0;
      long ambiguous = 0;
      for (WorkloadRun workloadRun : running) {
        succeeded += workloadRun.countOf(OperationOutcome.OK);
        ambiguous += workloadRun.countOf(OperationOutcome.AMBIGUOUS);
      }
      watcher.progress(now(), succeeded, ambiguous, faults.open());
    }
  }

  private void runClosing(WorkloadRun workloadRun) throws InterruptedException {
    ClientLoop closer = closer(workloadRun);
    long until = clock.monotonicNanos() + spec.phaseTimeout().toNanos();
    List<Workload.Step> steps = workloadRun.workload().closing();
    for (int i = 0; i < steps.size(); i++) {
      if (!closer.insist(steps.get(i), until)) {
        workloadRun.recordGap(
            "%d of %d last reads did not succeed within %s"
                .formatted(steps.size() - i, steps.size(), seconds(spec.phaseTimeout())));
        return;
      }
    }
  }

  private ClientLoop loop(WorkloadRun workloadRun, int number) {
    return loop(workloadRun, number, stop);
  }

  /// Returns a client that keeps running after the stop signal.
  private ClientLoop closer(WorkloadRun workloadRun) {
    return loop(workloadRun, spec.clients() + 1, new StopSignal());
  }

  private ClientLoop loop(WorkloadRun workloadRun, int number, Stop until) {
    Session session = workloadRun.kind().session(database, sessions++);
    long ownSeed = spec.seed() + 31L * workloadRun.kind().title().hashCode() + 1_000_003L * number;
    Client client =
        new Client(session, Randomness.seeded(ownSeed), clock, number, spec.clients() + 2L);
    Duration interval =
        spec.rateMax() == 0
            ? Duration.ZERO
            : Duration.ofSeconds(spec.clients()).dividedBy(spec.rateMax());
    return new ClientLoop(workloadRun, client, clock, until, interval);
  }

  private Duration now() {
    return Duration.ofNanos(clock.monotonicNanos());
  }

  private void report(String what) {
    watcher.onEvent(now(), what);
  }

  private static String seconds(Duration time) {
    return time.toSeconds() + " s";
  }
}
