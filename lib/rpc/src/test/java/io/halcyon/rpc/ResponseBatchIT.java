package io.halcyon.rpc;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.wire.OpKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests that responses to the gets of one frame are sent together, with a bounded delay.
class ResponseBatchIT {
  private static final Duration FOR_EVER = Duration.ofHours(1);

  private final EventLoops serverLoop = EventLoops.start(1);
  private final EventLoops clientLoop = EventLoops.start(1);
  private final List<AutoCloseable> opened = new ArrayList<>(List.of(serverLoop, clientLoop));
  private final BlockingQueue<Responder> asked = new LinkedBlockingQueue<>();

  /// For each response, the number of the frame that carried it.
  private final List<CompletableFuture<Long>> frameOf = new ArrayList<>();

  private long frames;

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
  }

  @Test
  void answersGivenOneByOneLeaveInOneFrameWithoutTheStragglers() throws Exception {
    sendOneFrame(OpKind.GET, 8, FOR_EVER);
    answer(6);
    assertThat(framesOf(6)).containsOnly(1L);
    answer(1);
    assertThat(framesOf(7).getLast()).isEqualTo(2);
  }

  @Test
  void getsThatHangDoNotHoldTheOthersBack() throws Exception {
    sendOneFrame(OpKind.GET, 8, Duration.ofMillis(1));
    answer(1);
    assertThat(framesOf(1)).containsExactly(1L);
  }

  @Test
  void fewGetsDoNotWaitForEachOther() throws Exception {
    sendOneFrame(OpKind.GET, 3, FOR_EVER);
    answer(1);
    assertThat(framesOf(1)).containsExactly(1L);
  }

  @Test
  void nobodyWaitsForScans() throws Exception {
    sendOneFrame(OpKind.READ_CALL, 8, FOR_EVER);
    answer(1);
    assertThat(framesOf(1)).containsExactly(1L);
  }

  @Test
  void enoughAnswersLeaveWithoutTheRest() throws Exception {
    sendOneFrame(OpKind.GET, 200, FOR_EVER);
    answer(32);
    assertThat(framesOf(32)).containsOnly(1L);
  }

  private void sendOneFrame(OpKind kind, int count, Duration convoyMax) throws Exception {
    var config = FrameServerConfig.DEFAULT.withConvoyMax(convoyMax);
    var server = new EchoServer(serverLoop, config, 0, (_, responder) -> asked.add(responder));
    opened.add(server);
    var connection =
        FrameConnection.open(
            server.address(),
            PipelineService.KV,
            FrameConfig.DEFAULT,
            clientLoop,
            new FrameCounter());
    opened.add(connection);
    Runnable sending =
        () -> {
          for (int i = 0; i < count; i++) {
            connection.send(kind, 1, 1, 60_000, new byte[16], 0, 16, noting());
          }
        };
    clientLoop.next().submit(sending).get(20, SECONDS);
  }

  private FrameConnection.ReplyHandler noting() {
    CompletableFuture<Long> frame = new CompletableFuture<>();
    frameOf.add(frame);
    return new FrameConnection.ReplyHandler() {
      @Override
      public void reply(byte[] body) {
        frame.complete(frames);
      }

      @Override
      public void failed(Failure failure, boolean sent) {
        frame.completeExceptionally(new AssertionError(failure.message()));
      }
    };
  }

  /// Completes the next requests, and lets the server's event loop run after each.
  private void answer(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      Responder next = asked.poll(20, SECONDS);
      assertThat(next).isNotNull();
      next.ok(new byte[1]);
      serverLoop.next().submit(() -> {}).get(20, SECONDS);
    }
  }

  private List<Long> framesOf(int first) {
    return frameOf.stream().limit(first).map(f -> f.orTimeout(20, SECONDS).join()).toList();
  }

  /// Counts response frames, each of which carries the server's HLC.
  private final class FrameCounter implements HlcExchange {
    @Override
    public long hlc() {
      return 0;
    }

    @Override
    public boolean merge(long received) {
      frames++;
      return true;
    }
  }
}
