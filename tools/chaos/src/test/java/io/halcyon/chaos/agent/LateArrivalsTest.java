package io.halcyon.chaos.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LateArrivalsTest {
  private static final int PIECES = 50;

  @TempDir Path directory;
  private Machine machine;
  private EmbeddedChannel channel;

  @BeforeEach
  void begin() {
    machine = new Machine(directory, Set.of());
    Hooks.begin(directory, Controls.open(directory.resolve("controls")), true);
    channel = new EmbeddedChannel(new LateArrivals());
    channel.freezeTime();
  }

  @AfterEach
  void end() {
    var _ = channel.close();
  }

  @Test
  void everythingArrivesLateAndInOrder() {
    machine.slowNetwork(Duration.ofMillis(5), Duration.ofMillis(95));
    StringBuilder sent = new StringBuilder();
    for (int i = 0; i < PIECES; i++) {
      send(sent, i);
    }
    pass(4);
    assertThat(received()).isEmpty();
    assertThat(machine.delayedArrivals()).isEqualTo(PIECES);

    machine.slowNetwork(Duration.ZERO, Duration.ZERO);
    send(sent, PIECES);
    pass(100);

    assertThat(received()).isEqualTo(sent.toString());
  }

  @Test
  void whatCameBeforeTheEndOfAConnectionIsReceived() {
    machine.slowNetwork(Duration.ofMillis(5), Duration.ZERO);
    StringBuilder sent = new StringBuilder();
    send(sent, 1);

    var _ = channel.close();

    assertThat(received()).isEqualTo(sent.toString());
  }

  private void send(StringBuilder sent, int number) {
    String text = number + ",";
    sent.append(text);
    channel.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
  }

  private void pass(int millis) {
    channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
    channel.runScheduledPendingTasks();
  }

  private String received() {
    StringBuilder text = new StringBuilder();
    for (ByteBuf piece = channel.readInbound(); piece != null; piece = channel.readInbound()) {
      text.append(piece.toString(StandardCharsets.UTF_8));
      piece.release();
    }
    return text.toString();
  }
}
