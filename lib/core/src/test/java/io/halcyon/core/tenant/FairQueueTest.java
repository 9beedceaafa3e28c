package io.halcyon.core.tenant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.halcyon.core.testing.FakeClock;
import io.halcyon.core.testing.SeededTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class FairQueueTest {
  private static final WeightedTenant A = tenant(1, 100, 1, 100);
  private static final WeightedTenant B = tenant(2, 100, 1, 100);

  private final FakeClock clock = new FakeClock();
  private final List<Job> running = new ArrayList<>();
  private final Map<WeightedTenant, Integer> servedMillis = new HashMap<>();
  private FairQueue queue = new FairQueue(4, 1, clock);

  private static WeightedTenant tenant(int database, int databaseWeight, int role, int roleWeight) {
    return new WeightedTenant(new Tenant(database, role), databaseWeight, roleWeight);
  }

  private final class Job implements FairQueue.Work {
    final WeightedTenant tenant;
    final int millis;
    final FairQueue.Ticket ticket;
    int leftMillis;
    int starts;
    int expiries;
    boolean expired;

    Job(WeightedTenant tenant, int millis) {
      this.tenant = tenant;
      this.millis = millis;
      this.leftMillis = millis;
      this.ticket = Objects.requireNonNull(queue.submit(tenant, this));
    }

    @Override
    public void start(FairQueue.Ticket slot) {
      starts++;
      running.add(this);
    }

    @Override
    public boolean isExpired() {
      return expired;
    }

    @Override
    public void onExpired() {
      expiries++;
    }

    void end() {
      running.remove(this);
      ticket.close();
    }
  }

  private List<Job> submit(WeightedTenant tenant, int count, int millis) {
    List<Job> jobs = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      jobs.add(new Job(tenant, millis));
    }
    return jobs;
  }

  /// Lets time pass while each job that ends is followed by an equal one.
  private void runClosedLoop(int millis) {
    for (int i = 0; i < millis; i++) {
      clock.advanceMillis(1);
      for (Job job : List.copyOf(running)) {
        servedMillis.merge(job.tenant, 1, Integer::sum);
        if (--job.leftMillis == 0) {
          job.end();
          submit(job.tenant, 1, job.millis);
        }
      }
    }
  }

  private double served(WeightedTenant tenant) {
    return servedMillis.getOrDefault(tenant, 0);
  }

  @Test
  void aLoneTenantKeepsEverySlotBusyInTheOrderOfArrival() {
    List<Job> jobs = submit(A, 32, 10);
    assertThat(running).isEqualTo(jobs.subList(0, 4));

    runClosedLoop(1_000);

    assertThat(served(A)).isEqualTo(4_000);
  }

  @Test
  void neitherAnEarlierTenantNorTheClustersOwnWorkCostsALoneTenantSlots() {
    queue.onShortWork(B.tenant());
    queue.onShortWork(A.tenant());
    queue.onShortWork(Tenant.SYSTEM);
    submit(A, 32, 10);

    assertThat(running).hasSize(4);
  }

  @Test
  void shortWorkOfAnotherTenantLeavesRoomUntilItHasStopped() {
    submit(A, 32, 10);
    queue.onShortWork(B.tenant());
    runClosedLoop(20);
    assertThat(running).hasSize(1);

    runClosedLoop((int) Duration.ofNanos(Contention.MEMORY_NANOS).toMillis());

    assertThat(running).hasSize(4);
  }

  @Test
  void aTenantWithoutASlotNeedNotWaitForAnothersLongWork() {
    submit(A, 32, 60_000);
    for (int i = 0; i < 100; i++) {
      clock.advanceMillis(2);
      Job modest = new Job(B, 1);
      assertThat(modest.starts).isOne();
      clock.advanceMillis(1);
      modest.end();
    }
  }

  @Test
  void timeIsSharedRatherThanRequestsOrSessions() {
    queue = new FairQueue(4, 4, clock);
    submit(A, 100, 50);
    submit(B, 8, 2);

    runClosedLoop(10_000);

    assertThat(served(A) / served(B)).isCloseTo(1, within(0.05));
  }

  @Test
  void aDatabaseGainsNothingFromHavingManyRoles() {
    submit(A, 8, 5);
    for (int role = 1; role <= 20; role++) {
      submit(tenant(2, 100, role, 10_000), 2, 5);
    }

    runClosedLoop(10_000);

    int all = servedMillis.values().stream().mapToInt(Integer::intValue).sum();
    assertThat(served(A) / all).isCloseTo(0.5, within(0.02));
  }

  @Test
  void idleTimeEarnsNoCredit() {
    submit(A, 8, 5);
    runClosedLoop(10_000);
    servedMillis.clear();

    submit(B, 8, 5);
    runClosedLoop(1_000);

    assertThat(served(A) / served(B)).isCloseTo(1, within(0.05));
  }

  @Test
  void theLowestWeightStillGetsATurnEveryFiveSeconds() {
    WeightedTenant least = tenant(2, 1, 1, 100);
    submit(tenant(1, 10_000, 1, 100), 8, 10);
    submit(least, 8, 10);

    runClosedLoop(21_000);

    assertThat(served(least)).isBetween(40.0, 60.0);
  }

  @Test
  void withdrawnAndExpiredWorkNeverStarts() {
    List<Job> jobs = submit(A, 7, 10);
    jobs.get(5).expired = true;

    assertThat(jobs.get(0).ticket.withdraw()).isFalse();
    assertThat(jobs.get(4).ticket.withdraw()).isTrue();
    jobs.get(0).end();

    assertThat(jobs).extracting(job -> job.starts).containsExactly(1, 1, 1, 1, 0, 0, 1);
    assertThat(jobs).extracting(job -> job.expiries).containsExactly(0, 0, 0, 0, 0, 1, 0);
  }

  @Test
  void aRevokedSlotPassesOnAndIsNotReleasedTwice() {
    List<Job> jobs = submit(A, 10, 10);
    clock.advanceMillis(99);
    queue.revoke(100_000_000);
    assertThat(queue.waiting()).isEqualTo(6);

    clock.advanceMillis(1);
    queue.revoke(100_000_000);
    jobs.subList(0, 4).forEach(Job::end);

    assertThat(queue.running()).isEqualTo(4);
    assertThat(queue.waiting()).isEqualTo(2);
    assertThat(queue.waitedSeconds()).isEqualTo(0.4);
  }

  @Test
  void onlyTheTenantThatHasFilledTheQueueIsRefused() {
    submit(A, 4 + FairQueue.WAITING_MAX, 10);

    assertThat(queue.submit(A, ticket -> {})).isNull();
    assertThat(queue.submit(B, ticket -> {})).isNotNull();
  }

  @SeededTest(runs = 100)
  void backloggedTenantsShareByTheWeightsOfTheirDatabasesAndRoles(RandomGenerator random) {
    int slots = random.nextInt(1, 9);
    queue = new FairQueue(slots, random.nextInt(1, slots + 1), clock);
    Map<WeightedTenant, Double> due = new HashMap<>();
    for (int database = random.nextInt(2, 5); database > 0; database--) {
      int weight = random.nextInt(50, 400);
      int[] roles = random.ints(random.nextInt(1, 4), 50, 400).toArray();
      double ofRoles = Arrays.stream(roles).sum();
      for (int role = 0; role < roles.length; role++) {
        WeightedTenant tenant = tenant(database, weight, role + 1, roles[role]);
        due.put(tenant, weight * roles[role] / ofRoles);
        submit(tenant, slots + random.nextInt(2, 30), random.nextInt(1, 20));
      }
    }

    runClosedLoop(20_000);

    double allDue = due.values().stream().mapToDouble(Double::doubleValue).sum();
    double all = servedMillis.values().stream().mapToInt(Integer::intValue).sum();
    due.forEach((tenant, share) ->
        assertThat(served(tenant) / all).isCloseTo(share / allDue, within(0.01)));
  }

  @SeededTest(runs = 200)
  void anyHistoryKeepsTheBoundsAndEndsWithNothingLeft(RandomGenerator random) {
    int slots = random.nextInt(1, 6);
    int shared = random.nextInt(1, slots + 1);
    queue = new FairQueue(slots, shared, clock);
    List<Job> jobs = new ArrayList<>();
    List<Job> withdrawn = new ArrayList<>();
    for (int step = 0; step < 500; step++) {
      WeightedTenant tenant =
          tenant(
              random.nextInt(3),
              random.nextInt(1, 10_001),
              random.nextInt(3),
              random.nextInt(1, 10_001));
      Job some = jobs.isEmpty() ? null : jobs.get(random.nextInt(jobs.size()));
      int action = random.nextInt(10);
      if (some == null || action < 4) {
        jobs.add(new Job(tenant, 1));
      } else if (action == 4 && some.ticket.withdraw()) {
        withdrawn.add(some);
      } else if (action == 5) {
        some.expired = true;
      } else if (action == 6) {
        clock.advanceMillis(random.nextInt(3_000));
      } else if (!running.isEmpty()) {
        running.get(random.nextInt(running.size())).end();
      }
      assertThat(queue.running()).isEqualTo(running.size()).isLessThanOrEqualTo(slots + 1);
      assertThat(queue.waiting() == 0 || running.size() >= shared).isTrue();
    }
    while (!running.isEmpty()) {
      running.get(0).end();
    }

    assertThat(jobs)
        .allMatch(job -> job.starts + job.expiries == (withdrawn.contains(job) ? 0 : 1));
    submit(A, 1, 1);
    assertThat(queue.flows()).isEqualTo(2);
  }
}
