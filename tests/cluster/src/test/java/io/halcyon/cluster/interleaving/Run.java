package io.halcyon.cluster.interleaving;

import static io.halcyon.cluster.interleaving.Session.Level.READ_COMMITTED;
import static io.halcyon.cluster.interleaving.Session.Level.REPEATABLE_READ;
import static io.halcyon.cluster.interleaving.Session.Level.SERIALIZABLE;

import io.halcyon.checker.transactions.ClientOutcome;
import io.halcyon.checker.transactions.IsolationModel;
import io.halcyon.checker.transactions.TransactionHistory;
import io.halcyon.checker.transactions.TransactionRecorder;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.router.RouterConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import org.assertj.core.util.Throwables;

/// One run on a new cluster: sessions perform a [Workload] under [Faults], in the turns that a
/// [Scheduler] gives them. It works only if [PatchedClasses] has loaded it.
public final class Run implements Callable<Outcome> {
  private static final int SESSIONS = 4;
  private static final int TRANSACTIONS_PER_SESSION = 15;
  private static final String SPREAD = "WITH (placement = spread, key_blocks = off)";
  private static final Duration SIMULATED_TIME_MAX = Duration.ofMinutes(1);

  private final Scenario scenario;
  private final Workload workload;
  private final RandomGenerator random;
  private final TestCluster cluster = TestCluster.ofShards(2);
  private final Plan plan;
  private int sessionsOpened;
  private int sessionsFinished;
  private boolean ended;

  public Run(Plan plan) {
    this.plan = plan;
    this.scenario = plan.scenario();
    this.random = Randomness.seeded(plan.seed());
    this.workload =
        switch (scenario) {
          case SERIALIZABLE, UNANSWERED_COMMITS ->
              new ListWorkload(IsolationModel.STRICT_SERIALIZABLE, SERIALIZABLE);
          case REPEATABLE_READ ->
              new ListWorkload(IsolationModel.SNAPSHOT_ISOLATION, REPEATABLE_READ, SERIALIZABLE);
          case READ_COMMITTED ->
              new ListWorkload(
                  IsolationModel.READ_COMMITTED, READ_COMMITTED, REPEATABLE_READ, SERIALIZABLE);
          case LEDGER -> new LedgerWorkload();
          case UPSERTS -> new UpsertWorkload();
        };
  }

  @Override
  public Outcome call() throws InterruptedException {
    Scheduler scheduler = new Scheduler(cluster.clock());
    Hooks.install(scheduler, plan.seed());
    Mutations mutations = Mutations.enable(plan.mutant());
    var recorder = new TransactionRecorder(SESSIONS * TRANSACTIONS_PER_SESSION + 1);
    var shared = new Session.Shared(scheduler, new Trace(scheduler), recorder, expectedErrors());
    try (cluster) {
      try {
        scheduler.startCluster(this::startCluster);
        Faults faults = new Faults(cluster, scheduler, shared.trace(), newRandom());
        var _ = scheduler.start(Thread.ofVirtual().name("main"), () -> perform(shared, faults));
        return new Outcome(finish(shared, mutations), shared.trace().lines());
      } finally {
        scheduler.release();
      }
    }
  }

  private List<String> finish(Session.Shared shared, Mutations mutations)
      throws InterruptedException {
    try {
      return shared.scheduler().runUntil(() -> ended, SIMULATED_TIME_MAX)
          ? check(shared.recorder().history(), mutations.deadlocks())
          : List.of("the run does not end");
    } catch (AssertionError e) {
      return List.of(Throwables.getStackTrace(e));
    }
  }

  private Set<String> expectedErrors() {
    return switch (scenario) {
      case SERIALIZABLE, REPEATABLE_READ, READ_COMMITTED, LEDGER ->
          Set.of(SqlState.SERIALIZATION_FAILURE, SqlState.DEADLOCK_DETECTED);
      case UNANSWERED_COMMITS ->
          Set.of(
              SqlState.SERIALIZATION_FAILURE,
              SqlState.DEADLOCK_DETECTED,
              SqlState.STATEMENT_COMPLETION_UNKNOWN,
              SqlState.TRANSACTION_TIMEOUT);
      // The workload's check reports it.
      case UPSERTS -> Set.of(SqlState.DEADLOCK_DETECTED);
    };
  }

  private void startCluster() {
    if (scenario == Scenario.UNANSWERED_COMMITS) {
      String lifetime = "--router.transactions.lifetime=" + Faults.LIFETIME.toSeconds() + "s";
      var _ =
          cluster.routerSettings(usual ->
              ConfigLoader.<RouterConfig>of("router", usual)
                  .flags(List.of(lifetime))
                  .load()
                  .value());
    }
    try {
      var _ = cluster.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void perform(Session.Shared shared, Faults faults) {
    Scheduler scheduler = shared.scheduler();
    try (Session owner =
        new Session(shared, 0, SERIALIZABLE, newRandom(), cluster.directSession())) {
      workload.createTables(owner, random.nextInt(4) > 0 ? SPREAD : "");
      // Statements take other paths once the router has a catalog lease, some seconds after DDL.
      for (int seconds = random.nextInt(4) > 0 ? 6 : 0; seconds > 0; seconds--) {
        scheduler.sleep(Duration.ofSeconds(1).toNanos());
        owner.run("SELECT FROM pg_am LIMIT 0");
      }
      for (int number = 1; number <= SESSIONS; number++) {
        startSession(shared, number);
      }
      scheduler.await(() -> sessionsOpened == SESSIONS);
      if (scenario != Scenario.UPSERTS) {
        faults.begin(scenario == Scenario.UNANSWERED_COMMITS ? 3 : 0);
      }
      scheduler.await(() -> sessionsFinished == SESSIONS);
      faults.end();
      workload.readAll(owner);
    }
    ended = true;
  }

  private void startSession(Session.Shared shared, int number) {
    Session.Level level = workload.levels().get((number - 1) % workload.levels().size());
    RandomGenerator own = newRandom();
    Runnable work =
        () -> {
          try (Session session = new Session(shared, number, level, own, cluster.directSession())) {
            sessionsOpened++;
            for (int i = 0; i < TRANSACTIONS_PER_SESSION; i++) {
              workload.runTransaction(session);
            }
          }
          sessionsFinished++;
        };
    var _ = shared.scheduler().start(Thread.ofVirtual().name("session " + number), work);
  }

  private RandomGenerator newRandom() {
    return Randomness.seeded(random.nextLong());
  }

  private List<String> check(TransactionHistory history, int deadlocks) {
    List<String> violations = new ArrayList<>(workload.check(history, deadlocks));
    if (history.transactions().getLast().outcome() != ClientOutcome.COMMITTED) {
      violations.add("the last read has failed");
    }
    if (history.count(ClientOutcome.COMMITTED) < TRANSACTIONS_PER_SESSION) {
      violations.add("fewer transactions have committed than one session alone would commit");
    }
    return violations;
  }
}
