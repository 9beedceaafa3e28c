package io.halcyon.cli.server;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.output.Logs;
import io.halcyon.core.testing.ChildJvm;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerProcessTest {
  /// Otherwise it would neither serve nor be restarted.
  @ParameterizedTest
  @CsvSource({"fails, the server cannot go on", "is stopped, the shutdown did not finish in time"})
  void aServerThatCannotCloseDoesNotWaitForNativeDestructors(String event, String logged)
      throws Exception {
    ChildJvm.Result result =
        ChildJvm.of(Server.class)
            .options("--enable-native-access=ALL-UNNAMED")
            .arguments(event)
            .run();

    assertThat(result.output()).contains(logged);
    assertThat(result.exitCode()).isOne();
  }

  static final class Server {
    private Server() {}

    public static void main(String[] arguments) throws Throwable {
      Logs.forServer(false);
      addDestructorThatBlocks();
      // The server waits for this future once its shutdown hook is in place.
      CompletableFuture<Void> ended =
          arguments[0].equals("fails")
              ? CompletableFuture.failedFuture(new IllegalStateException("says the test"))
              : new CompletableFuture<>() {
                @Override
                public Void join() {
                  Thread.ofPlatform().start(() -> System.exit(0));
                  return super.join();
                }
              };
      Runnable neverCloses = new CompletableFuture<Void>()::join;
      System.exit(
          ServerProcess.serve(ended, new BoundedShutdown(neverCloses, Duration.ofMillis(10))));
    }

    @SuppressWarnings("restricted")
    private static void addDestructorThatBlocks() throws Throwable {
      Linker linker = Linker.nativeLinker();
      MemorySegment pause = linker.defaultLookup().findOrThrow("pause");
      int error =
          (int)
              linker
                  .downcallHandle(
                      linker.defaultLookup().findOrThrow("__cxa_atexit"),
                      FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS))
                  .invokeExact(pause, MemorySegment.NULL, MemorySegment.NULL);
      assertThat(error).isZero();
    }
  }
}
