package io.halcyon.sql.engine.apply;

import static java.util.Objects.requireNonNull;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.SubscribedTable;
import io.halcyon.sql.catalog.store.SubscriptionProgress;
import io.halcyon.sql.catalog.store.SubscriptionStore;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineConfig;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.engine.job.JobLease;
import io.halcyon.sql.engine.session.DistributedEngineSession;
import io.halcyon.sql.engine.subscription.TargetTables;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.value.Lsn;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One seeded run of a subscription's job, on one thread. Beside the faults of {@link
/// FaultyStorage} and {@link ScriptedSource}, the definition changes, and other owners take the job
/// over and run while the old one has not noticed. The invariants are checked after each commit.
final class FaultyRun {
  private static final int DATABASE = DatabaseDescriptor.FIRST_ID;
  private static final int ATTEMPTS_MAX = 1_000;

  private final RandomGenerator random;
  private final FakeClock clock = new FakeClock();
  private final FaultyStorage faulty;
  private final Storage storage;
  private final DistributedSqlEngine engine;
  private final SessionRunner sql;
  private final ScriptedSource source;
  private final List<String> violations = new ArrayList<>();
  private final int id;
  private JobLease owner;
  private @Nullable Attempt running;
  private int depth;
  private boolean checked;

  private final class Attempt implements FaultyStorage.Attempt {
    private final CommitFence fence = new CommitFence(storage, owner, definition());

    @Override
    public void beforeCommit() {
      switch (random.nextInt(20)) {
        case 0 -> takeOver();
        case 1 -> alter();
        case 2, 3, 4 -> faulty.deliverDelayed();
        default -> {}
      }
    }

    @Override
    public void onCommitted() {
      checked = false;
      require(fence.lease().equals(owner), "a deposed owner has committed");
      require(fence.subscription().equals(definition()), "an old definition has committed");
    }
  }

  private FaultyRun(long seed, @Nullable ApplyMutation mutation) {
    random = Randomness.seeded(seed);
    faulty = new FaultyStorage(random, mutation, () -> running);
    storage = faulty.storage();
    engine = new DistributedSqlEngine(storage, EngineConfig.DEFAULT, SystemClock.INSTANCE);
    sql = new SessionRunner(faulty.keys, engine, "test");
    source = new ScriptedSource(random, mutation, this::meanwhile);
    sql.run(ScriptedSource.SCHEMA);
    // It stays disabled, so that the engine starts no job of its own.
    sql.run("create subscription s connection '' publication p with (connect = false)");
    SubscriptionDescriptor created = requireNonNull(SubscriptionDescriptor.find(catalog(), "s"));
    id = created.id();
    Job.Submitter submitter = Job.Submitter.of(sql.session().context(), catalog(), DATABASE);
    storage.update(transaction -> {
      for (String name : ScriptedSource.TABLES) {
        int table = TargetTables.require(catalog(), "public", name).id();
        SubscriptionStore.putTable(
            transaction, id, new SubscribedTable(table, false, Lsn.NONE, 0, 0, -1));
      }
      SubscriptionStore.ensureJob(transaction, created, submitter);
    });
    int job = storage.readSnapshot(now -> requireNonNull(SubscriptionStore.job(now, id)).id());
    owner = requireNonNull(engine.jobs().seize(job));
  }

  /// Returns the violated invariants; empty if there is none.
  static List<String> violations(long seed, @Nullable ApplyMutation mutation) {
    FaultyRun run = new FaultyRun(seed, mutation);
    run.run();
    return run.violations;
  }

  private void run() {
    for (int attempts = 0; !isOver(); attempts++) {
      require(attempts < ATTEMPTS_MAX, "the job makes no progress");
      attempt();
    }
    while (faulty.deliverDelayed()) {
      check();
    }
    SubscriptionProgress.Applied applied = applied();
    require(applied.transactions() == ScriptedSource.TRANSACTIONS, "miscounted: " + applied);
    require(applied.missingRows() == 0, "rows were missing: " + applied);
    owner.close();
  }

  private boolean isOver() {
    return !violations.isEmpty()
        || applied().position().equals(ScriptedSource.endOf(ScriptedSource.TRANSACTIONS));
  }

  private void attempt() {
    Attempt outer = running;
    Attempt attempt = new Attempt();
    running = attempt;
    depth++;
    CommitFence fence = attempt.fence;
    var opened = (DistributedEngineSession) engine.open(DATABASE);
    try (ApplySession session = new ApplySession(opened, catalog(), fence.subscription(), clock)) {
      new SubscriptionAttempt(fence, catalog(), clock)
          .run(source, source::stream, session, this::isOver);
    } catch (JobLease.Lost e) {
      require(!fence.lease().equals(owner), "the owner has given its job up");
    } catch (CommitFence.Outdated e) {
      checked = false;
    } catch (ApplyFailure | SqlError | HalcyonException e) {
      SubscriptionProgress.Problem problem = ApplyFailure.of(e).toProblem(0, 0);
      require(problem.temporary(), "a fault has stopped the subscription: " + problem);
    } finally {
      running = outer;
      depth--;
    }
    check();
  }

  private void meanwhile() {
    check();
    clock.advanceMillis(random.nextInt(150));
    int event = random.nextInt(200);
    if (event < 10) {
      faulty.deliverDelayed();
    } else if (event < 11) {
      alter();
    } else if (event < 13) {
      takeOver();
      if (depth == 1) {
        attempt();
      }
    }
  }

  private void takeOver() {
    owner.close();
    owner = requireNonNull(engine.jobs().seize(owner.job().id()));
  }

  private void alter() {
    sql.run("comment on subscription s is '%d'".formatted(random.nextInt()));
  }

  /// Each table must be the source's as of the position or, if that is later, of its copy.
  private void check() {
    Lsn position = applied().position();
    require(
        ScriptedSource.countBelow(source.confirmedPosition("s"))
            <= ScriptedSource.countBelow(position),
        "the source may discard a transaction that is not applied");
    if (checked) {
      return;
    }
    checked = true;
    for (SubscribedTable table : storage.readSnapshot(now -> SubscriptionStore.tables(now, id))) {
      String name = catalog().table(table.table()).name();
      int count = table.copied() ? ScriptedSource.countBelow(position.max(table.snapshotLsn())) : 0;
      List<String> rows = sql.run("select n from " + name + " order by n");
      require(
          rows.equals(ScriptedSource.rowsAfter(name, count)),
          "after %d transactions %s has %s".formatted(count, name, rows));
    }
  }

  /// Does not throw, because the engine would take that for a failure of its own.
  private void require(boolean holds, String otherwise) {
    if (!holds) {
      violations.add(otherwise);
    }
  }

  private CatalogSnapshot catalog() {
    return engine.catalog().in(DATABASE);
  }

  private SubscriptionDescriptor definition() {
    return faulty.keys.readSnapshot(now -> requireNonNull(SubscriptionStore.definition(now, id)));
  }

  private SubscriptionProgress.Applied applied() {
    return faulty.keys.readSnapshot(now -> SubscriptionStore.progress(now, id)).applied();
  }
}
