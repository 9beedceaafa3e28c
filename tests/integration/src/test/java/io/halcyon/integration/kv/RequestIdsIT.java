package io.halcyon.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.halcyon.client.Entry;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.v1.BatchRequest;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ConditionalRequest;
import io.halcyon.proto.v1.DeleteRequest;
import io.halcyon.proto.v1.IncrementRequest;
import io.halcyon.proto.v1.KvGrpc;
import io.halcyon.proto.v1.MoveVnode;
import io.halcyon.proto.v1.OneShotRequest;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.proto.v1.Operation;
import io.halcyon.proto.v1.PutRequest;
import io.halcyon.proto.v1.RequestId;
import io.halcyon.proto.v1.TransactionsGrpc;
import io.halcyon.proto.v1.TxnBegin;
import io.halcyon.proto.v1.TxnCommit;
import io.halcyon.proto.v1.TxnCommitted;
import io.halcyon.proto.v1.TxnPut;
import io.halcyon.proto.v1.TxnRequest;
import io.halcyon.proto.v1.TxnResponse;
import io.halcyon.proto.v1.TxnStatusRequest;
import io.halcyon.proto.v1.Write;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.Failures;
import io.halcyon.rpc.tls.Login;
import io.halcyon.rpc.tls.PemFiles;
import io.halcyon.rpc.tls.Tls;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// A request id belongs to one role and one request, whichever way the request takes.
class RequestIdsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final AtomicLong SEQUENCE = new AtomicLong();

  private static EmbeddedCluster cluster;
  private static Role first;
  private static Role alice;

  /// A connection of one role.
  private record Role(EventLoops loops, ManagedChannel channel) {
    static Role of(Tls tls) {
      EventLoops loops = EventLoops.start(1, tls);
      return new Role(loops, Channels.open(cluster.routerAddress(), loops));
    }

    KvGrpc.KvBlockingStub kv() {
      return KvGrpc.newBlockingStub(channel).withDeadlineAfter(PATIENCE);
    }

    TransactionsGrpc.TransactionsBlockingStub transactions() {
      return TransactionsGrpc.newBlockingStub(channel).withDeadlineAfter(PATIENCE);
    }

    void close() {
      channel.shutdownNow();
      loops.close();
    }
  }

  /// A write that is decided at `key`; returns its commit timestamp.
  private interface Sender {
    long send(Role role, RequestId id, String key);
  }

  private static final Map<String, Sender> WRITES = new LinkedHashMap<>();

  static {
    WRITES.put("increment", (role, id, key) -> increment(role, id, key, 1));
    WRITES.put("other increment", (role, id, key) -> increment(role, id, key, 2));
    WRITES.put("put", (role, id, key) -> put(role, id, key, "7"));
    WRITES.put("other put", (role, id, key) -> put(role, id, key, "8"));
    WRITES.put("delete", RequestIdsIT::delete);
    WRITES.put("batch", (role, id, key) -> batch(role, id, writes(key, 0)));
    WRITES.put("batch over shards", (role, id, key) -> batch(role, id, writes(key, 16)));
    WRITES.put("conditional", (role, id, key) -> conditional(role, id, writes(key, 0)));
    WRITES.put(
        "conditional over shards", (role, id, key) -> conditional(role, id, writes(key, 16)));
    WRITES.put("program", (role, id, key) -> program(role, id, writes(key, 0)));
    WRITES.put("other program", (role, id, key) -> program(role, id, writes(key, 16)));
    WRITES.put("session", (role, id, key) -> session(role, id, key).getTimestamp());
  }

  @BeforeAll
  static void start() throws IOException {
    cluster = Halcyon.cluster(1).shards(2).tls().start();
    cluster.client().sql().update("CREATE USER alice PASSWORD 'a'");
    cluster.client().sql().update("GRANT READ, WRITE ON KEYS '' TO alice");
    Path authority = cluster.directory().resolve("certificates").resolve("ca.crt");
    first = Role.of(Objects.requireNonNull(cluster.endpoints().tls()));
    alice = Role.of(Tls.client(PemFiles.trusting(authority), new Login("alice", "a")));
  }

  @AfterAll
  static void close() {
    first.close();
    alice.close();
    cluster.close();
  }

  @Test
  void onlyTheSameRequestOfTheSameRoleIsARetry() {
    WRITES.forEach((name, write) -> {
      RequestId id = id();
      String key = "pairs/" + name;
      onlyARetryIsAnswered(name, id, key, write.send(first, id, key));
    });
  }

  @Test
  void aBindingSurvivesATokenMoveAndARestart() throws IOException {
    Map<String, RequestId> ids = new HashMap<>();
    Map<String, Long> commits = new HashMap<>();
    WRITES.forEach((name, write) -> {
      ids.put(name, id());
      commits.put(name, write.send(first, ids.get(name), "{moved}" + name));
    });
    byte[] stored = StoredKey.kv(bytes("{moved}").toByteArray());
    int to = 3 - cluster.router().view().current().locate(stored);
    MoveVnode move = MoveVnode.newBuilder().setToken(StoredKey.token(stored)).setTo(to).build();
    cluster.admin().changeRing(ChangeRingRequest.newBuilder().setMoveVnode(move).build(), PATIENCE);
    Eventually.holds(
        "the token has moved", () -> cluster.router().view().current().locate(stored) == to);
    cluster.node(1).kill();
    cluster.node(1).start();
    cluster.awaitReady(PATIENCE);

    ids.forEach((name, id) ->
        onlyARetryIsAnswered(
            name, id, "{moved}" + name, Objects.requireNonNull(commits.get(name))));
  }

  private static void onlyARetryIsAnswered(String name, RequestId id, String key, long commit) {
    Optional<Entry> written = cluster.client().get(key);
    WRITES.forEach((other, write) -> {
      if (other.equals(name)) {
        refused(name, "by another role", () -> write.send(alice, id, key));
        assertThat(write.send(first, id, key)).as("retry of " + name).isEqualTo(commit);
      } else {
        refused(other + " after " + name, "for another request", () -> write.send(first, id, key));
      }
    });
    refused("status of " + name, "by another role", () -> status(alice, id, key));
    assertThat(status(first, id, key).getTimestamp()).isEqualTo(commit);
    assertThat(cluster.client().get(key).map(Entry::timestamp))
        .isEqualTo(written.map(Entry::timestamp));
  }

  @Test
  void aTransactionIsBoundToItsAnchorAndGetsItsOwnAnswerBack() {
    RequestId id = id();
    assertThat(session(first, id, "{t}a").getAnswer()).isEqualTo(bytes("answer"));
    assertThat(session(first, id, "{t}a").getAnswer()).isEqualTo(bytes("answer"));
    assertThat(status(first, id, "{t}a").getAnswer()).isEqualTo(bytes("answer"));
    refused("another anchor", "for another request", () -> session(first, id, "{t}b"));
    assertThat(cluster.client().get("{t}b")).isEmpty();
  }

  private static void refused(String what, String why, ThrowingCallable call) {
    assertThatThrownBy(call, what)
        .hasMessageContaining("the request id was used before, " + why)
        .extracting(thrown -> Status.fromThrowable(thrown).getCode())
        .isEqualTo(Status.Code.INVALID_ARGUMENT);
  }

  private static RequestId id() {
    return RequestId.newBuilder()
        .setSession(42)
        .setSequence(SEQUENCE.incrementAndGet())
        .setCreatedMillis(SystemClock.INSTANCE.millis())
        .build();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /// Returns increments of `key` and of `more` keys that are spread over the shards.
  private static List<Write> writes(String key, int more) {
    return IntStream.rangeClosed(0, more)
        .mapToObj(i ->
            Write.newBuilder()
                .setKey(bytes(i == 0 ? key : "spread/" + i))
                .setIncrement(Write.Increment.newBuilder().setDelta(1))
                .build())
        .toList();
  }

  private static long increment(Role role, RequestId id, String key, long delta) {
    var request = IncrementRequest.newBuilder().setKey(bytes(key)).setDelta(delta).setRequestId(id);
    return role.kv().increment(request.build()).getTimestamp();
  }

  private static long put(Role role, RequestId id, String key, String value) {
    var request =
        PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).setRequestId(id);
    return role.kv().put(request.build()).getTimestamp();
  }

  private static long delete(Role role, RequestId id, String key) {
    var request = DeleteRequest.newBuilder().setKey(bytes(key)).setRequestId(id);
    return role.kv().delete(request.build()).getTimestamp();
  }

  private static long batch(Role role, RequestId id, List<Write> writes) {
    var request = BatchRequest.newBuilder().addAllWrites(writes).setRequestId(id);
    return role.kv().batch(request.build()).getTimestamp();
  }

  private static long conditional(Role role, RequestId id, List<Write> writes) {
    var request = ConditionalRequest.newBuilder().setRequestId(id);
    writes.forEach(write -> request.addThen(Operation.newBuilder().setWrite(write)));
    return role.kv().conditional(request.build()).getTimestamp();
  }

  private static long program(Role role, RequestId id, List<Write> writes) {
    var request = OneShotRequest.newBuilder().setRequestId(id);
    writes.forEach(write -> request.addSteps(OneShotStep.newBuilder().setWrite(write)));
    return role.transactions().execute(request.build()).getTimestamp();
  }

  private static TxnCommitted status(Role role, RequestId id, String key) {
    var request = TxnStatusRequest.newBuilder().setRequestId(id).setAnchor(bytes(key));
    return role.transactions().status(request.build()).getCommitted();
  }

  private static TxnCommitted session(Role role, RequestId id, String key) {
    var call =
        TransactionsGrpc.newBlockingV2Stub(role.channel()).withDeadlineAfter(PATIENCE).session();
    TxnResponse last = TxnResponse.getDefaultInstance();
    try {
      for (TxnRequest.Builder request :
          List.of(
              TxnRequest.newBuilder().setBegin(TxnBegin.newBuilder().setRequestId(id)),
              TxnRequest.newBuilder()
                  .setPut(TxnPut.newBuilder().setKey(bytes(key)).setValue(bytes("9"))),
              TxnRequest.newBuilder()
                  .setCommit(TxnCommit.newBuilder().setAnswer(bytes("answer"))))) {
        call.write(request.build());
        last = call.read();
      }
      call.halfClose();
    } catch (InterruptedException | StatusException e) {
      throw new AssertionError(e);
    }
    if (last.hasFailed()) {
      assertThat(last.getFailed().getGoesOn()).isFalse();
      throw Failures.exception(Failures.of(last.getFailed().getFailure()));
    }
    return last.getCommitted();
  }
}
