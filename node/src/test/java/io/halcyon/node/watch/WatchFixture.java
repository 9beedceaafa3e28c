package io.halcyon.node.watch;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.testing.VirtualLoop;
import io.halcyon.node.testing.Answer;
import io.halcyon.node.testing.Requests;
import io.halcyon.node.testing.TestNode;
import io.halcyon.node.testing.TestShard;
import io.halcyon.rpc.memory.MessageMemoryPool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;

/// A shard whose changes are watched, one task after the other.
abstract class WatchFixture {
  static final WatchedKeys ALL = WatchedKeys.prefixes(List.of(new byte[] {StoredKey.KV}), 1, false);

  @TempDir Path directory;

  final ArrayDeque<Runnable> background = new ArrayDeque<>();
  final VirtualLoop timer = new VirtualLoop();
  final MessageMemoryPool pool = new MessageMemoryPool(8 << 20, timer, timer);
  final Watches watches = new Watches(background::add, pool, timer);

  TestShard start(int nodes) throws IOException {
    TestShard shard = TestShard.led(Files.createTempDirectory(directory, "run"), nodes);
    shard.node(1).onApplied(entry -> watches.applied(TestShard.SHARD, entry));
    return shard;
  }

  Received watch(TestShard shard, long after) {
    return watch(shard, after, ALL);
  }

  Received watch(TestShard shard, long after, WatchedKeys watched) {
    Received received = new Received();
    received.resolved = after;
    TestNode node = shard.node(1);
    var _ = watches.watch(node.replica(), node.floor(), watched, after, received);
    return received;
  }

  Received feed(TestShard shard, long after, String... prefixes) {
    List<byte[]> stored = Stream.of(prefixes).map(Requests::key).toList();
    return watch(shard, after, WatchedKeys.prefixes(stored, 1, true));
  }

  void drive(TestShard shard) {
    do {
      shard.settle();
      Runnable task;
      while ((task = background.poll()) != null) {
        task.run();
      }
      shard.evaluate();
    } while (!background.isEmpty());
    shard.settle();
  }

  void tick(TestShard shard) {
    watches.tick();
    drive(shard);
  }

  static String event(Answer answer, String text) {
    return answer.timestamp() + " " + text;
  }
}
