package io.halcyon.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.halcyon.cli.Run;
import io.halcyon.cli.output.Terminal;
import io.halcyon.client.DeleteRangeResult;
import io.halcyon.client.Entry;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.HeldLock;
import io.halcyon.client.Holder;
import io.halcyon.client.KeyRange;
import io.halcyon.client.Lease;
import io.halcyon.client.Observation;
import io.halcyon.client.Program;
import io.halcyon.client.RangeWatch;
import io.halcyon.client.Scan;
import io.halcyon.client.Watch;
import io.halcyon.client.WatchEvent;
import io.halcyon.client.WatchSpec;
import io.halcyon.client.Write;
import io.halcyon.client.WriteOptions;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.integration.TestClusters;
import io.halcyon.proto.v1.AcquireRequest;
import io.halcyon.proto.v1.DeleteRangeRequest;
import io.halcyon.proto.v1.DeleteRangeResponse;
import io.halcyon.proto.v1.KvGrpc;
import io.halcyon.proto.v1.LocksGrpc;
import io.halcyon.proto.v1.RequestId;
import io.halcyon.rpc.tls.Login;
import io.halcyon.rpc.tls.PemFiles;
import io.halcyon.rpc.tls.Tls;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import io.halcyon.testkit.Halcyon;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Leases, locks and ranges: by the client, the command, and the workload.
class LeasesIT {
  @RegisterExtension static final TestCluster CLUSTER = TestClusters.ofShards(3);

  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final WriteOptions PREVIOUS = WriteOptions.DEFAULT.withPrevious();

  private final HalcyonClient client = CLUSTER.client().withTimeout(PATIENCE);

  private static WriteOptions leased(long lease) {
    return WriteOptions.DEFAULT.withLease(lease);
  }

  private static WriteOptions fenced(HeldLock lock) {
    return WriteOptions.DEFAULT.withFence(lock.fence());
  }

  private static void assertFails(Class<? extends Failure> kind, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            HalcyonException.class, e -> assertThat(e.failure()).isInstanceOf(kind));
  }

  private static List<String> keysOf(HalcyonClient client, long lease) {
    return client.leases().timeToLive(lease).orElseThrow().keys().stream()
        .map(key -> new String(key, UTF_8))
        .toList();
  }

  @Test
  void revocationDeletesTheKeysThatAreStillAttachedAtOnce() {
    long lease = client.leases().create(LONG);
    long other = client.leases().create(LONG);
    client.execute(
        Program.of(
            Stream.of("a", "b", "c", "d", "e").map(key -> Write.put("rev/" + key, key)).toList()),
        leased(lease));
    client.put("rev/c", "c");
    client.delete("rev/d");
    HlcTimestamp before = client.put("rev/e", "e", leased(other)).timestamp();
    assertThat(keysOf(client, lease)).containsExactly("rev/a", "rev/b");

    try (RangeWatch watch = client.watchRange(KeyRange.prefix("rev/"), before)) {
      assertThat(client.leases().revoke(lease)).isTrue();
      List<RangeWatch.Change> changes = watch.poll(PATIENCE);
      assertThat(changes)
          .extracting(each -> each.event().keyText())
          .containsExactly("rev/a", "rev/b");
      assertThat(changes.getFirst().event().timestamp())
          .isEqualTo(changes.getLast().event().timestamp());
    }
    assertThat(client.scan(Scan.prefix("rev/")))
        .extracting(Entry::keyText)
        .containsExactly("rev/c", "rev/e");
    assertThat(client.leases().keepAlive(lease)).isFalse();
    assertFails(Failure.WrongValue.class, () -> client.put("rev/f", "f", leased(lease)));
    assertThat(client.get("rev/f")).isEmpty();
  }

  @Test
  void aLeaseExpiresUnlessItIsKeptAlive() throws Exception {
    try (Lease kept = client.leases().grant(Duration.ofSeconds(4))) {
      client.put("exp/kept", "1", leased(kept.id()));
      long idle = client.leases().create(Duration.ofSeconds(5));
      HlcTimestamp put = client.put("exp/idle", "1", leased(idle)).timestamp();
      try (Watch watch = client.watch(WatchSpec.prefix("exp/").after(put))) {
        List<WatchEvent> events =
            Stream.generate(() -> watch.next().orElseThrow().events())
                .limit(100)
                .filter(each -> !each.isEmpty())
                .findFirst()
                .orElseThrow();
        assertThat(events).extracting(WatchEvent::keyText).containsExactly("exp/idle");
      }
      assertThat(kept.isAlive()).isTrue();
      assertThat(client.get("exp/kept")).isPresent();

      client.leases().revoke(kept.id());
      assertThat(kept.lost().get(20, TimeUnit.SECONDS)).isInstanceOf(Failure.WrongValue.class);
    }
  }

  @Test
  void aPausedHolderIsFencedOff() {
    Lease lease = client.leases().grant(Duration.ofSeconds(4));
    HeldLock paused = client.locks().lock("paused", lease.id());
    client.put("paused/key", "first", fenced(paused));
    lease.stopRenewing();
    HeldLock next = client.locks().lock("paused", client.leases().create(LONG));

    assertThat(next.fence().token()).isGreaterThan(paused.fence().token());
    assertFails(Failure.WrongValue.class, () -> client.put("paused/key", "late", fenced(paused)));
    assertFails(Failure.WrongValue.class, () -> client.delete("paused/key", fenced(paused)));
    assertFails(
        Failure.WrongValue.class,
        () -> client.deleteRange(KeyRange.prefix("paused/"), fenced(paused)));
    assertFails(Failure.WrongValue.class, () -> paused.proclaim("late"));
    paused.close();
    assertThat(client.put("paused/key", "second", fenced(next).withPrevious()).previous())
        .map(Entry::text)
        .contains("first");
  }

  @Test
  void anInteractiveTransactionIsFencedUntilItsCommit() {
    long lease = client.leases().create(LONG);
    HeldLock lock = client.locks().lock("txn", lease);
    client.transact(txn -> {
      txn.fence(lock.fence());
      for (String key : List.of("txn/a", "txn/b")) {
        txn.put(key, "1");
        txn.attach(key, lease);
      }
      return true;
    });
    assertThat(keysOf(client, lease)).containsExactly("txn/a", "txn/b");

    assertFails(
        Failure.WrongValue.class,
        () ->
            client.transact(txn -> {
              txn.fence(lock.fence());
              client.leases().revoke(lease); // the holder pauses between its check and its commit
              txn.put("txn/late", "1");
              return true;
            }));
    assertThat(client.count(KeyRange.prefix("txn/"))).isZero();
  }

  @Test
  void leadersFollowInTheOrderOfArrival() {
    List<Long> leases = Stream.generate(() -> client.leases().create(LONG)).limit(3).toList();
    try (Observation observation = client.locks().observe("fair")) {
      Supplier<String> leader =
          () ->
              observation.poll(PATIENCE).orElseThrow().holder().map(Holder::value).orElse("nobody");
      assertThat(leader.get()).isEqualTo("nobody");
      HeldLock first = client.locks().campaign("fair", leases.get(0), "a");
      assertThat(client.locks().tryLock("fair", leases.get(2), Duration.ofMillis(50))).isEmpty();
      overGrpc(channel -> {
        for (int i = 1; i < 3; i++) {
          var request =
              AcquireRequest.newBuilder()
                  .setName(ByteString.copyFromUtf8("fair"))
                  .setLease(leases.get(i))
                  .setValue(ByteString.copyFromUtf8("waiter " + i))
                  .setWaitMillis(1);
          assertThat(LocksGrpc.newBlockingStub(channel).acquire(request.build()).getAcquired())
              .isFalse();
        }
      });
      first.proclaim("b");
      first.close();
      client.leases().revoke(leases.get(1));
      client.locks().release("fair", leases.get(2));
      assertThat(Stream.generate(leader).limit(5))
          .containsExactly("a", "b", "waiter 1", "waiter 2", "nobody");
      assertThat(client.locks().lock("fair", leases.get(0)).fence().token())
          .isGreaterThan(first.fence().token());
    }
  }

  private void overGrpc(Consumer<ManagedChannel> calls) {
    ManagedChannel channel =
        Grpc.newChannelBuilder(CLUSTER.routerAddress(), InsecureChannelCredentials.create())
            .build();
    try {
      calls.accept(channel);
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aRepeatedRequestHasItsFirstOutcome() {
    long now = client.put("again/a", "1").millis();
    DeleteRangeRequest request =
        DeleteRangeRequest.newBuilder()
            .setStart(ByteString.copyFromUtf8("again/"))
            .setEnd(ByteString.copyFromUtf8("again0"))
            .setReturnPrevious(true)
            .setRequestId(RequestId.newBuilder().setSession(7).setSequence(1).setCreatedMillis(now))
            .build();
    overGrpc(channel -> {
      var kv = KvGrpc.newBlockingStub(channel);
      DeleteRangeResponse first = kv.deleteRange(request);
      client.put("again/b", "2");
      assertThat(first.getPreviousCount()).isEqualTo(1);
      assertThat(kv.deleteRange(request)).isEqualTo(first);
      assertThatThrownBy(() -> kv.deleteRange(request.toBuilder().setReturnPrevious(false).build()))
          .hasMessageContaining("used before");
      assertThatThrownBy(() -> kv.deleteRange(DeleteRangeRequest.getDefaultInstance()))
          .hasMessageContaining("every key");
    });
    assertThat(client.get("again/b")).isPresent();
  }

  @Test
  void aRangeIsCountedWatchedAndDeleted() {
    HlcTimestamp filled =
        client
            .batch(
                IntStream.range(1000, 2200)
                    .mapToObj(i -> Write.put("range/" + i, "v" + i))
                    .toList())
            .timestamp();
    assertThat(client.count(KeyRange.prefix("range/"))).isEqualTo(1200);
    assertThat(client.count(KeyRange.of("range/1500", "range/1500"))).isZero();
    assertFails(Failure.Invalid.class, () -> client.count(KeyRange.of("b", "a")));

    try (RangeWatch watch = client.watchRange(KeyRange.of("range/1099", "range/1101"), filled)) {
      DeleteRangeResult result =
          client.deleteRange(KeyRange.of("range/1001", "range/2199"), PREVIOUS);
      assertThat(result.deleted()).isEqualTo(1198);
      assertThat(result.previous())
          .hasSize(1198)
          .first()
          .extracting(Entry::text)
          .isEqualTo("v1001");
      assertThat(watch.poll(PATIENCE))
          .extracting(each -> new String(each.previous().orElseThrow(), UTF_8))
          .containsExactly("v1099", "v1100");
    }
    assertThat(client.count(KeyRange.prefix("range/"))).isEqualTo(2);
  }

  @Test
  void previousValuesMayBeLarge() {
    String large = "x".repeat(200_000);
    assertThat(client.put("large", large, PREVIOUS).previous()).isEmpty();
    assertThat(client.delete("large", PREVIOUS).previous())
        .extracting(Entry::text)
        .containsExactly(large);
    assertThat(client.delete("large", PREVIOUS).deleted()).isZero();
  }

  @Test
  void aRestoreBringsBackKeysButNoLeasesOrLocks(@TempDir Path directory) throws IOException {
    long lease = client.leases().create(LONG);
    client.put("saved", "1", fenced(client.locks().lock("saved", lease)).withLease(lease));
    halcyon(CLUSTER, 0, "backup create --to " + directory.resolve("backup"));
    try (TestCluster other = TestClusters.ofShards(1).start()) {
      halcyon(other, 0, "restore --from " + directory.resolve("backup"));
      assertThat(other.client().get("saved")).isPresent();
      assertThat(other.client().leases().timeToLive(lease)).isEmpty();
      assertThat(other.client().locks().holder("saved")).isEmpty();
    }
  }

  @Test
  void theWorkloadFindsStaleWritesRefused(@TempDir Path directory) throws IOException {
    halcyon(
        CLUSTER,
        0,
        "verify --workload=fencing --time=10m --rate=0 --operations-max=300 --seed=4 --report="
            + directory);
    assertThat(Files.readString(directory.resolve("fencing.jsonl")))
        .contains("granted lock", "accepted lock", "refused lock");
  }

  private String kv(int code, String line) {
    return halcyon(CLUSTER, code, "kv " + line);
  }

  private static String halcyon(TestCluster on, int code, String line) {
    var out = new ByteArrayOutputStream();
    try (Terminal terminal = Terminal.of(new ByteArrayInputStream(new byte[0]), out, out, false)) {
      String[] words = (line + " --router=" + on.routerAddress()).split(" ", -1);
      assertThat(Run.execute(terminal, words))
          .as(() -> line + ": " + out.toString(UTF_8))
          .isEqualTo(code);
    }
    return out.toString(UTF_8).strip();
  }

  @Test
  void theCommandsDoTheSame() {
    String lease = kv(0, "lease grant 1m");
    String fence = kv(0, "lock acquire cli --lease " + lease);
    String at = kv(0, "put cli/a 1 --lease " + lease + " --fence " + fence).replace("OK at ", "");
    assertThat(kv(0, "lease ttl " + lease)).endsWith("cli/a");
    assertThat(kv(0, "put cli/a 2 --previous")).startsWith("was  cli/a  1");
    assertThat(kv(0, "watch cli/a --to cli/b --previous --count 1 --after " + at))
        .endsWith("2  was 1");
    assertThat(kv(1, "lock acquire cli --wait 0s")).isEqualTo("not acquired");
    kv(0, "lock proclaim " + fence + " me");
    assertThat(kv(0, "lock observe cli --count 1")).isEqualTo(fence + "  me");
    kv(0, "lease keep-alive --once " + lease);
    kv(0, "lock resign cli --lease " + lease);
    assertThat(kv(1, "delete cli/a --fence " + fence)).contains("stale fencing token");
    kv(0, "lease revoke " + lease);
    assertThat(kv(0, "count --prefix cli/")).isEqualTo("1");
    assertThat(kv(2, "delete-range")).contains("--all");
    assertThat(kv(0, "delete-range --prefix cli/")).startsWith("deleted 1");
  }

  @Test
  void closingAClientRevokesTheLeasesThatItRenews() {
    HalcyonClient closed = HalcyonClient.connect(CLUSTER.routerAddress()).withTimeout(PATIENCE);
    Lease renewed = closed.leases().grant(LONG);
    Lease left = closed.leases().grant(LONG);
    left.stopRenewing();
    HeldLock lock = closed.locks().lock("closing", renewed.id());

    closed.close();

    assertThat(renewed.isAlive()).isFalse();
    assertThat(renewed.lost())
        .isCompletedWithValue(new Failure.Unavailable("the client is closed"));
    assertThat(client.locks().holder("closing")).isEmpty();
    assertThat(client.leases().timeToLive(renewed.id())).isEmpty();
    assertThat(client.leases().revoke(left.id())).isTrue();
    lock.close();
    renewed.close();
  }

  @Nested
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  class OnRealNodesWithUsers {
    private final EmbeddedCluster cluster;
    private final HalcyonClient owner;

    OnRealNodesWithUsers() throws IOException {
      cluster = Halcyon.cluster(3).shards(3).tls().start();
      owner = cluster.client().withTimeout(PATIENCE);
    }

    @AfterAll
    void stop() {
      cluster.close();
    }

    @Test
    void aLeaseAndItsLockSurviveTheRouter() throws IOException {
      long lease = owner.leases().create(LONG);
      HeldLock lock = owner.locks().lock("survivor", lease);
      cluster.stopRouter();
      cluster.startRouter();
      owner.put("survivor/key", "1", fenced(lock).withLease(lease));
      assertThat(keysOf(owner, lease)).containsExactly("survivor/key");
    }

    @Test
    void aLockSurvivesTheLossOfEachNode() throws IOException {
      try (Lease lease = owner.leases().grant(LONG)) {
        HeldLock lock = owner.locks().lock("nodes", lease.id());
        for (EmbeddedNode node : cluster.nodes()) {
          node.stop();
          owner.put("nodes/" + node.number(), "1", fenced(lock).withLease(lease.id()));
          node.start();
          cluster.awaitReady(LONG);
        }
        assertThat(keysOf(owner, lease.id())).hasSize(3);
      }
    }

    @Test
    void aLeaseBelongsToItsRoleAndNeedsThePrivilegesOnKeys() throws IOException {
      owner.sql().update("CREATE USER alice PASSWORD 'a'");
      owner.sql().update("GRANT READ, WRITE ON KEYS 'mine/' TO alice");
      long foreign = owner.leases().create(LONG);
      HeldLock held = owner.locks().lock("mine/lock", foreign);
      Tls login =
          Tls.client(
              PemFiles.trusting(cluster.directory().resolve("certificates/ca.crt")),
              new Login("alice", "a"));
      try (HalcyonClient alice =
          HalcyonClient.builder()
              .addresses(cluster.routerAddress())
              .tls(login)
              .timeout(PATIENCE)
              .build()) {
        long own = alice.leases().create(LONG);
        alice.put("mine/a", "1", leased(own));
        Stream.<Runnable>of(
                () -> alice.leases().keepAlive(foreign),
                () -> alice.leases().revoke(foreign),
                () -> alice.leases().timeToLive(foreign),
                () -> alice.put("mine/a", "2", leased(foreign)),
                () -> alice.locks().release("mine/lock", foreign),
                () -> alice.locks().proclaim(held.fence(), "alice"),
                () -> alice.put("other", "2", leased(own)),
                () -> alice.locks().lock("other", own),
                () -> alice.count(KeyRange.of("mine/", "n")),
                () -> alice.deleteRange(KeyRange.of("mine/", "n")),
                () -> alice.watchRange(KeyRange.of("mine/", "n"), HlcTimestamp.ZERO).poll(PATIENCE))
            .forEach(call -> assertFails(Failure.Denied.class, call));
        assertThat(alice.deleteRange(KeyRange.prefix("mine/")).deleted()).isEqualTo(1);
      }
    }
  }
}
