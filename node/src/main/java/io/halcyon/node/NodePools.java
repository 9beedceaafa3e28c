package io.halcyon.node;

import io.halcyon.core.runtime.Machine;
import io.halcyon.node.replica.read.ScanQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/// The node's thread pools, other than the event loops.
record NodePools(
    ExecutorService evaluation,
    ExecutorService scans,
    ExecutorService background,
    ScheduledExecutorService shardTimers,
    ScheduledExecutorService timer) {
  static NodePools start() {
    int cores = Math.max(2, Runtime.getRuntime().availableProcessors());
    return new NodePools(
        Executors.newFixedThreadPool(
            cores, Thread.ofPlatform().daemon().name("halcyon-evaluation-", 0).factory()),
        Executors.newFixedThreadPool(
            ScanQueue.threads(Machine.current().cores()),
            Thread.ofPlatform().daemon().name("halcyon-scan-", 0).factory()),
        Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("halcyon-background-", 0).factory()),
        Executors.newScheduledThreadPool(
            Machine.current().onePer(4, 1, 8),
            Thread.ofPlatform().daemon().name("halcyon-shard-timer-", 0).factory()),
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("halcyon-timer").factory()));
  }

  void close() {
    timer.shutdownNow();
    shardTimers.shutdownNow();
    background.shutdownNow();
    scans.shutdownNow();
    evaluation.shutdownNow();
  }
}
