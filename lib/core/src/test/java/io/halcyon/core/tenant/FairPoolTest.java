package io.halcyon.core.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.memory.MemoryPool;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FairPoolTest {
  private final FairPool pool = new FairPool(1000);
  private final TenantAccounts accounts = new TenantAccounts();
  private final List<PoolShare> holders = new ArrayList<>();
  private final AtomicLong version = new AtomicLong();
  private volatile Quotas quotas = Quotas.NONE;

  FairPoolTest() {
    accounts.readQuotasFrom(
        new Quotas.Source() {
          @Override
          public long version() {
            return version.get();
          }

          @Override
          public Quotas of(Tenant tenant) {
            return quotas;
          }
        });
  }

  private long fill(PoolShare share) {
    holders.add(share);
    long taken = 0;
    while (share.pool().tryReserve(1)) {
      taken++;
    }
    return taken;
  }

  private long fill(int database, int role) {
    return fill(pool.shareOf(new Tenant(database, role), false));
  }

  private PoolShare memory(int database, int role) {
    return pool.memoryOf(accounts.of(new Tenant(database, role)));
  }

  private void limitMemory(Quota database, Quota role) {
    quotas = new Quotas(false, database, role, Quota.NONE, Quota.NONE);
    version.incrementAndGet();
  }

  @Test
  void aLoneTenantGetsNineTenthsAndEachFurtherDatabaseHalfOfTheRest() {
    assertThat(List.of(fill(1, 1), fill(2, 1), fill(3, 3), fill(4, 4)))
        .containsExactly(900L, 50L, 25L, 12L);
    assertThat(pool.held()).isEqualTo(987);
  }

  @Test
  void otherRolesOfAFullDatabaseGetSomeButLeaveATwentiethToOtherDatabases() {
    assertThat(List.of(fill(1, 1), fill(1, 2), fill(1, 3))).containsExactly(900L, 25L, 12L);
    IntStream.range(4, 500).forEach(role -> fill(1, role));

    assertThat(pool.held()).isLessThanOrEqualTo(950);
    assertThat(fill(2, 1)).isEqualTo(25);
  }

  @Test
  void anAdministratorGetsALittleOfAFullPoolButNoMoreThanOthersOfAnEmptyOne() {
    assertThat(fill(pool.shareOf(new Tenant(1, 1), true))).isEqualTo(900);
    IntStream.range(2, 500).forEach(database -> fill(database, 2));

    assertThat(fill(pool.shareOf(new Tenant(1, 3), true))).isEqualTo(31);
    IntStream.range(4, 500).forEach(role -> fill(pool.shareOf(new Tenant(1, role), true)));
    assertThat(pool.held()).isEqualTo(1062);
  }

  @Test
  void theClustersOwnWorkLeavesNoReserve() {
    assertThat(fill(pool.shareOf(Tenant.SYSTEM, true))).isEqualTo(1000);
  }

  @Test
  void whatATenantHoldsInASubpoolCountsAsItsOwnInThePoolAndOnceInItsAccount() {
    TenantAccount account = accounts.of(new Tenant(1, 1));

    assertThat(fill(pool.newSubpool(500).memoryOf(account))).isEqualTo(450);

    assertThat(memory(1, 2).heldByDatabase()).isEqualTo(450);
    assertThat(account.memory().bytes()).isEqualTo(450);
    assertThat(fill(1, 1)).isEqualTo(450);
  }

  @Test
  void quotasCoverAllPoolsAllRolesOfADatabaseAndAllDatabasesOfARole() {
    Quota database = new Quota(100, "database");
    Quota role = new Quota(70, "role");
    limitMemory(database, role);
    PoolShare first = new FairPool(1000).memoryOf(accounts.of(new Tenant(1, 1)));
    PoolShare otherRole = memory(1, 2);

    assertThat(List.of(fill(first), fill(otherRole), fill(memory(2, 1)), fill(memory(2, 2))))
        .containsExactly(70L, 30L, 0L, 40L);
    assertThat(first.exceededQuota()).isEqualTo(role);
    assertThat(otherRole.exceededQuota()).isEqualTo(database);

    limitMemory(Quota.NONE, Quota.NONE);
    assertThat(fill(first)).isEqualTo(830);
    assertThat(first.exceededQuota()).isNull();
  }

  @Test
  void whatAnAdministratorHoldsUsesNoQuotaEvenIfItsRoleChangesMeanwhile() {
    MemoryPool changing = memory(1, 1).pool();
    changing.forceReserve(30);
    quotas = Quotas.ADMINISTRATOR;
    version.incrementAndGet();
    assertThat(changing.tryReserve(200)).isTrue();
    changing.forceReserve(200);
    limitMemory(new Quota(100, "database"), Quota.NONE);

    assertThat(fill(memory(1, 2))).isEqualTo(70);
    changing.release(430);
    assertThat(fill(memory(1, 2))).isEqualTo(30);
  }

  @Test
  void aMeterKeepsItsPeakAndWhatWasWrittenButNotWhatWasRefused() {
    TenantAccount account = accounts.of(new Tenant(1, 1));
    AtomicLong written = new AtomicLong();
    accounts.onSpill((tenant, bytes) -> written.addAndGet(bytes));
    PoolShare files = pool.spillOf(account);

    assertThat(files.pool().tryReserve(300)).isTrue();
    files.pool().release(200);
    assertThat(files.pool().tryReserve(50)).isTrue();
    assertThat(files.pool().tryReserve(800)).isFalse();

    TenantMeter meter = account.spill();
    assertThat(List.of(meter.bytes(), written.get(), meter.resetPeak(), meter.peakBytes()))
        .containsExactly(150L, 350L, 300L, 150L);
    assertThat(account.memory().peakBytes()).isZero();
  }

  @Test
  void concurrentUsersNeverExceedAQuotaAndLeaveNothingBehind() throws InterruptedException {
    limitMemory(new Quota(100, "database"), Quota.NONE);
    AtomicLong granted = new AtomicLong();
    AtomicLong most = new AtomicLong();
    List<Thread> threads = new ArrayList<>();
    for (int role = 0; role < 8; role++) {
      PoolShare share = memory(1, role % 3);
      holders.add(share);
      threads.add(
          new Thread(() -> {
            for (int i = 0; i < 20_000; i++) {
              if (share.pool().tryReserve(40)) {
                most.accumulateAndGet(granted.addAndGet(40), Math::max);
                granted.addAndGet(-40);
                share.pool().release(40);
              }
            }
          }));
    }
    threads.forEach(Thread::start);
    for (Thread thread : threads) {
      thread.join();
    }

    assertThat(most.get()).isBetween(40L, 80L);
    assertThat(pool.held()).isZero();
    assertThat(fill(memory(1, 0))).isEqualTo(100);
  }

  @Test
  void countersThatNothingUsesAreRemovedAndOthersKept() {
    WeakValues<Integer, Object> values = new WeakValues<>(key -> new Object());
    Object kept = values.get(0);
    IntStream.range(1, 10_000).forEach(values::get);

    for (int key = -1; values.size() > 1000 && key > -500; key--) {
      System.gc();
      values.get(key);
    }

    assertThat(values.size()).isLessThanOrEqualTo(1000);
    assertThat(values.get(0)).isSameAs(kept);
  }
}
