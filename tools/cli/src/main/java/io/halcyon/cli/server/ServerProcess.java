package io.halcyon.cli.server;

import io.halcyon.core.config.Configured;
import io.halcyon.core.config.Setting;
import io.halcyon.core.runtime.Machine;
import io.halcyon.node.NodeRefusedException;
import io.halcyon.rpc.version.Build;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.security.Security;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The lifecycle of a server process. On SIGTERM (or Ctrl-C) it closes its resources and exits with
/// 0. If a server fails or does not close in time, it exits with 1.
final class ServerProcess {
  private static final Logger log = LoggerFactory.getLogger(ServerProcess.class);
  private static final int FAILED = 1;

  private ServerProcess() {}

  /// Shortens the JVM's DNS cache times, so that new or moved servers are found soon. The defaults
  /// are 10 s for a failed lookup and 30 s for a successful one. Only the first lookup of a process
  /// reads the settings, so call this before it.
  static void shortenDnsCache() {
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
    Security.setProperty("networkaddress.cache.ttl", "5");
  }

  /// Disables Netty's buffer leak detection, unless the operator has configured it. Tests keep it
  /// enabled to find leaks. Netty reads the setting when it allocates the first buffer.
  static void disableLeakDetection() {
    System.getProperties().putIfAbsent("io.netty.leakDetection.level", "disabled");
  }

  /// Logs uncaught exceptions like other errors, so that log monitoring finds them.
  static void logUncaught() {
    Thread.setDefaultUncaughtExceptionHandler((thread, e) ->
        log.atError()
            .addKeyValue("thread", thread.getName())
            .addKeyValue("failure", origin(e).toString())
            .setCause(e)
            .log("a task has failed unexpectedly"));
  }

  /// Logs which build this process runs.
  static void logBuild() {
    Build build = Build.CURRENT;
    log.atInfo()
        .addKeyValue("release", build.release())
        .addKeyValue("commit", build.commit().isEmpty() ? "unknown" : build.commit())
        .addKeyValue("clusterVersions", build.versions().toString())
        .log("halcyon starting");
  }

  /// Logs the machine, the defaults derived from it, and the explicit settings with their origins.
  static void logSettings(Configured<?> config, String prefix) {
    Machine machine = Machine.current();
    log.atInfo()
        .addKeyValue("cores", machine.cores())
        .addKeyValue("memoryMiB", machine.memoryBytes() >> 20)
        .addKeyValue("heapMiB", machine.heapBytes() >> 20)
        .addKeyValue(
            "collectors",
            ManagementFactory.getGarbageCollectorMXBeans().stream()
                .map(GarbageCollectorMXBean::getName)
                .toList())
        .addKeyValue("settings", settings(config, prefix, s -> s.source().equals(Setting.MACHINE)))
        .log("defaults derived from the machine");
    log.atInfo()
        .addKeyValue("settings", settings(config, prefix, s -> s.layer() != Setting.Layer.DEFAULT))
        .log("configuration, as far as it is not default");
  }

  private static List<String> settings(
      Configured<?> config, String prefix, Predicate<Setting> wanted) {
    return config.settings().stream()
        .filter(wanted)
        .filter(setting -> setting.key().startsWith(prefix + "."))
        .map(Setting::toString)
        .toList();
  }

  /// Serves until shutdown.
  ///
  /// @param ended completes when a server stops by itself, exceptionally if it failed
  /// @param shutdown runs once, on a signal or a failure
  /// @return the exit code, if no signal was received
  static int serve(CompletableFuture<Void> ended, BoundedShutdown shutdown) {
    Thread hook =
        Thread.ofPlatform()
            .name("halcyon-shutdown")
            .unstarted(() -> {
              log.atInfo().log("shutting down");
              if (!shutdown.run()) {
                ImmediateExit.with(FAILED);
              }
              log.atInfo().log("bye");
              // A JVM that exits on a signal has a non-zero exit code, but this shutdown was
              // requested.
              Runtime.getRuntime().halt(0);
            });
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      ended.join();
      return 0;
    } catch (CompletionException e) {
      log.atError()
          .addKeyValue("failure", origin(e).toString())
          .setCause(e.getCause() instanceof NodeRefusedException ? null : e.getCause())
          .log("the server cannot go on");
      boolean removed = false;
      try {
        removed = Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException shuttingDown) {
        log.atInfo().log("already shutting down");
      }
      if (removed) {
        var _ = shutdown.run();
        ImmediateExit.with(FAILED);
      }
      return FAILED;
    }
  }

  private static Throwable origin(Throwable failure) {
    Throwable cause = failure.getCause();
    return cause == null ? failure : origin(cause);
  }
}
