package io.halcyon.chaos.application;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// The parent process of one shell command. It exits with the command's status, once every process
/// that the command has started is gone.
///
/// A byte on standard input sends SIGTERM to those processes, and the end of the input kills them.
/// So they also end if the chaos run is killed. On Linux this process is a child subreaper
/// (`prctl(2)`): it inherits daemons and other orphans, which thus cannot escape. Elsewhere it
/// knows the descendants that it has seen.
public final class Supervisor {
  /// The trap waits for the foreground command, and so reports how that has handled SIGTERM.
  private static final String SCRIPT = "trap 'exit $?' TERM; eval \"shift; $1\"";

  private static final int PR_SET_CHILD_SUBREAPER = 36;
  private static final int WNOHANG = 1;
  private static final long POLL_MILLIS = 100;
  private static final int POLLS_PER_SCAN = 10;

  /// Ten seconds for the remaining processes to handle SIGTERM, and as long again for SIGKILL.
  private static final int GRACE_POLLS = 100;

  private final MethodHandle waitpid =
      function("waitpid", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_INT));
  private final Process shell;
  private final Set<ProcessHandle> known = new LinkedHashSet<>();
  private final Set<ProcessHandle> terminated = new LinkedHashSet<>();
  private final CountDownLatch abandoned = new CountDownLatch(1);
  private volatile boolean stopping;

  private Supervisor(String command) throws IOException {
    shell =
        new ProcessBuilder("/bin/sh", "-c", SCRIPT, "sh", command)
            .inheritIO()
            .redirectInput(new File("/dev/null"))
            .start();
  }

  /// @param arguments the command
  public static void main(String[] arguments) throws IOException, InterruptedException {
    // In a session of its own, the command gets no Ctrl-C, and its `kill 0` hits no server.
    call(function("setsid", FunctionDescriptor.of(JAVA_INT)));
    if (System.getProperty("os.name").equals("Linux")) {
      MethodHandle prctl =
          function(
              "prctl",
              FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG),
              Linker.Option.firstVariadicArg(1));
      if (call(prctl, PR_SET_CHILD_SUBREAPER, 1L) != 0) {
        System.err.println("halcyon: cannot adopt orphans; a daemon may outlive this command");
      }
    }
    Thread main = Thread.currentThread();
    // A signal to the command's process group must not end its supervision.
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(() -> awaitEnd(main)));
    Supervisor supervisor = new Supervisor(arguments[0]);
    Thread.ofPlatform().daemon().start(supervisor::listen);
    Runtime.getRuntime().halt(supervisor.supervise());
  }

  private static void awaitEnd(Thread main) {
    try {
      main.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void listen() {
    try {
      while (System.in.read() >= 0) {
        stopping = true;
      }
    } catch (IOException e) {
      System.err.println("halcyon: lost the chaos run: " + e.getMessage());
    }
    abandoned.countDown();
  }

  private int supervise() throws InterruptedException {
    boolean stopped = false;
    for (long poll = 0; shell.isAlive() && abandoned.getCount() > 0; poll++) {
      if (stopping && !stopped) {
        stopped = true;
        terminate();
      } else if (poll % POLLS_PER_SCAN == 0) {
        scan();
      }
      shell.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
    for (int poll = 0; poll < GRACE_POLLS && abandoned.getCount() > 0 && scan(); poll++) {
      if (poll == 0) {
        terminate();
      }
      abandoned.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
    // A process may fork between a scan and its death.
    for (int poll = 0; poll < GRACE_POLLS && scan(); poll++) {
      known.forEach(ProcessHandle::destroyForcibly);
      new CountDownLatch(1).await(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
    if (scan()) {
      System.err.println("halcyon: cannot kill the processes " + known);
      return 1;
    }
    return shell.waitFor();
  }

  /// Sends each process one SIGTERM. The shell is first, or it could start its next command.
  private void terminate() {
    if (terminated.add(shell.toHandle())) {
      shell.toHandle().destroy();
    }
    scan();
    known.stream().filter(terminated::add).forEach(ProcessHandle::destroy);
  }

  /// Reaps the orphans that have exited, and returns whether any process is left.
  private boolean scan() {
    ProcessHandle self = ProcessHandle.current();
    self.children()
        .filter(child -> child.pid() != shell.pid())
        .forEach(orphan -> call(waitpid, (int) orphan.pid(), 0L, WNOHANG));
    self.descendants().forEach(known::add);
    known.removeIf(process -> !process.isAlive());
    return !known.isEmpty();
  }

  @SuppressWarnings("restricted") // the JVM is started with native access
  private static MethodHandle function(
      String name, FunctionDescriptor descriptor, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), descriptor, options);
  }

  private static int call(MethodHandle function, Object... arguments) {
    try {
      return (int) function.invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException("a system call has failed", e);
    }
  }
}
