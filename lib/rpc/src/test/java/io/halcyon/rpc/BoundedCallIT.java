package io.halcyon.rpc;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.testing.Eventually;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.proto.v1.GetRequest;
import io.halcyon.proto.v1.GetResponse;
import io.halcyon.proto.v1.KeyValue;
import io.halcyon.proto.v1.KvGrpc;
import io.halcyon.proto.v1.MultiGetRequest;
import io.halcyon.proto.v1.MultiGetResponse;
import io.halcyon.proto.v1.PutRequest;
import io.halcyon.proto.v1.PutResponse;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.memory.MessageReservation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BoundedCallIT {
  private static final int ROOM_BYTES = 4 << 20;
  private static final ByteString LARGE = ByteString.copyFrom(new byte[3 << 20]);

  private final FakeClock clock = new FakeClock();
  private final EventLoops loops = EventLoops.start(1);
  private final MessageMemoryPool outgoing = new MessageMemoryPool(ROOM_BYTES, clock, loops.next());
  private final MessageMemoryPool incoming = new MessageMemoryPool(ROOM_BYTES, clock, loops.next());
  private final CountDownLatch answered = new CountDownLatch(1);
  private final AtomicLong heldDuringMultiGet = new AtomicLong(-1);
  private final AtomicInteger puts = new AtomicInteger();
  private RpcServer server;
  private ManagedChannel channel;

  private final class LargeKv extends KvGrpc.KvImplBase {
    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> observer) {
      observer.onNext(
          GetResponse.newBuilder().setFound(KeyValue.newBuilder().setValue(LARGE)).build());
      observer.onCompleted();
      answered.countDown();
    }

    @Override
    public void multiGet(MultiGetRequest request, StreamObserver<MultiGetResponse> observer) {
      heldDuringMultiGet.set(incoming.bytes());
      observer.onNext(MultiGetResponse.getDefaultInstance());
      observer.onCompleted();
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> observer) {
      puts.incrementAndGet();
      observer.onNext(PutResponse.getDefaultInstance());
      observer.onCompleted();
    }
  }

  @BeforeEach
  void start() throws IOException {
    server =
        RpcServer.builder(
                RpcServerConfig.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                loops)
            .service(new LargeKv().bindService())
            .bounded(outgoing, incoming, _ -> true)
            .start();
    channel = Channels.open("127.0.0.1:" + server.port(), ChannelConfig.NARROW, loops);
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.close();
    loops.close();
  }

  /// Returns when a newcomer has got room.
  private CompletableFuture<Boolean> turnOfAnother() {
    CompletableFuture<Boolean> turn = new CompletableFuture<>();
    outgoing
        .newReservation()
        .reserveAsync(
            1 << 20,
            clock.monotonicNanos() + SECONDS.toNanos(3_600),
            () -> turn.complete(true),
            () -> turn.complete(false));
    return turn;
  }

  private ClientCall<GetRequest, GetResponse> unreadGet() throws InterruptedException {
    var call = channel.newCall(KvGrpc.getGetMethod(), CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    call.sendMessage(GetRequest.getDefaultInstance());
    call.halfClose();
    answered.await();
    return call;
  }

  @Test
  void anAnswerHoldsRoomUntilItIsRead() throws Exception {
    var call = unreadGet();
    assertThat(outgoing.bytes()).isGreaterThan(LARGE.size());
    CompletableFuture<Boolean> turn = turnOfAnother();

    call.request(1);

    assertThat(turn.get()).isTrue();
    assertThat(outgoing.evictions()).isZero();
  }

  @Test
  void aCallWhoseClientDoesNotReadIsResetForOthers() throws Exception {
    var _ = unreadGet();
    CompletableFuture<Boolean> turn = turnOfAnother();

    clock.advance(Duration.ofSeconds(6));

    assertThat(turn.get()).isTrue();
    assertThat(outgoing.evictions()).isOne();
  }

  @Test
  void aMessageWithoutRoomIsRefusedAndHasNoEffect() {
    var kv = KvGrpc.newBlockingStub(channel);
    PutRequest put = PutRequest.newBuilder().setValue(LARGE).build();
    try (MessageReservation others = incoming.newReservation()) {
      others.forceReserve(ROOM_BYTES);

      assertThatThrownBy(() -> kv.put(put))
          .isInstanceOfSatisfying(
              StatusRuntimeException.class,
              e -> assertThat(Failures.fromException(e)).isInstanceOf(Failure.Overloaded.class));
      assertThat(puts).hasValue(0);
      var _ = kv.put(PutRequest.getDefaultInstance());
    }

    var _ = kv.put(put);
    assertThat(puts).hasValue(2);
    assertThat(incoming.bytes()).isZero();
  }

  private static MultiGetRequest emptyKeys(long count) {
    return MultiGetRequest.newBuilder()
        .addAllKeys(Collections.nCopies((int) count, ByteString.EMPTY))
        .build();
  }

  @Test
  void aMessageOfTooManyElementsIsRefusedBeforeItsServiceSeesIt() {
    MultiGetRequest request = emptyKeys(Runtime.getRuntime().maxMemory() / 1024 + 1);

    assertThatThrownBy(() -> KvGrpc.newBlockingStub(channel).multiGet(request))
        .hasMessageContainingAll("INVALID_ARGUMENT", "elements");
    assertThat(heldDuringMultiGet).hasValue(-1);
  }

  @Test
  void theElementsOfASmallMessageNeedRoomWhileItsCallRuns() {
    var kv = KvGrpc.newBlockingStub(channel);
    try (MessageReservation others = incoming.newReservation()) {
      others.forceReserve(ROOM_BYTES);
      assertThatThrownBy(() -> kv.multiGet(emptyKeys(5_000)))
          .hasMessageContaining("RESOURCE_EXHAUSTED");
    }

    var _ = kv.multiGet(emptyKeys(5_000));

    assertThat(heldDuringMultiGet).hasValueGreaterThan(5_000 * 64L);
    Eventually.holds("the room is released", () -> incoming.bytes() == 0);
  }
}
