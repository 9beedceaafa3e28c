package io.halcyon.cli.admin;

import io.halcyon.cli.admin.rpc.AdminConnection;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Progress;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.config.ByteSize;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.proto.v1.AddShard;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ChangeRingResponse;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.MoveVnode;
import io.halcyon.proto.v1.RemoveShard;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.proto.v1.SplitShard;
import io.halcyon.router.admin.ClusterSummary;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Changes the number of shards and their token ownership online.
@Command(
    name = "shard",
    header = "Splits, adds and removes shards and moves data between them, online.",
    description = {
      "More shards use more cores; fewer shards have less overhead when idle.",
      "Use `halcyon admin rebalance` to monitor, pause, throttle or undo these moves."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon admin shard list",
      "  halcyon admin shard split s1",
      "  halcyon admin shard add",
      "  halcyon admin shard remove s3 --throttle 20MiB",
      "  halcyon admin shard move-vnode --key user42 --to s2"
    })
final class ShardCommand implements Runnable {
  /// Each poll queries every node's status, so the interval grows with the duration of the move.
  private static final long POLL_MILLIS_MIN = 200;

  private static final long POLL_MILLIS_MAX = 2_000;

  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  private ShardCommand() {}

  static CommandLine line(Terminal terminal) {
    CommandLine line = new CommandLine(new ShardCommand());
    line.addSubcommand(new Listing(terminal));
    line.addSubcommand(new Split(terminal));
    line.addSubcommand(new Add(terminal));
    line.addSubcommand(new Remove(terminal));
    line.addSubcommand(new Move(terminal));
    line.addSubcommand(new ShardDecisionsCommand(terminal));
    return line;
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "name what to do: list, split, add, remove, move-vnode, decisions");
  }

  @Command(name = "list", header = "Shows each shard's share of the hash ring and its load.")
  static final class Listing implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    Listing(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      try (var admin = options.connect()) {
        GetClusterResponse cluster = admin.cluster();
        List<Integer> owners = cluster.getState().getRing().getShardsList();
        Map<Integer, Long> vnodes =
            owners.stream().collect(Collectors.groupingBy(owner -> owner, Collectors.counting()));
        Map<Integer, Double> shares = ClusterSummary.tokenFractions(cluster.getState().getRing());
        var replicas = ClusterSummary.byShard(cluster.getReplicasList());
        new Printer(terminal, options.format())
            .rows(
                cluster.getState().getShardsList().stream()
                    .filter(shard -> shard.getId() != 0)
                    .map(shard ->
                        PlacementCommand.withRule(
                            row(
                                shard,
                                vnodes.getOrDefault(shard.getId(), 0L),
                                shares.getOrDefault(shard.getId(), 0.0),
                                replicas.apply(shard.getId())),
                            cluster.getState(),
                            shard))
                    .toList());
        return 0;
      }
    }

    private static Row row(
        ShardRecord shard, long vnodes, double share, List<ReplicaStatus> replicas) {
      ReplicaStatus leader = ClusterSummary.leader(replicas, shard.getId());
      return Row.of("shard", "s" + shard.getId())
          .with("vnodes", vnodes)
          .with("share", "%.1f %%".formatted(100 * share))
          .with("leader", leader == null ? null : "n" + leader.getNode())
          .with("requests/s", leader == null ? null : Math.round(leader.getLoad().getRate()))
          .with("replicas", shard.getReplicasCount())
          .with("storeBytes", leader == null ? null : leader.getStoreBytes());
    }
  }

  /// The options shared by the commands that move tokens.
  static final class MoveOptions {
    @Option(
        names = "--throttle",
        paramLabel = "SIZE",
        description =
            "Maximum bytes copied per second, for instance 20MiB, not counting client writes.")
    private @Nullable String throttle;

    @Mixin private final Completion completion = new Completion();

    /// Requests the ring change and returns the exit code.
    int change(AdminOptions options, Terminal terminal, ChangeRingRequest.Builder request) {
      if (throttle != null) {
        request.setBytesPerSecond(bytes(options, throttle));
      }
      return completion.change(options, terminal, request);
    }
  }

  /// Starts a ring change and waits for it.
  static final class Completion {

    @Option(
        names = "--no-wait",
        description = "Return once begun; `halcyon admin rebalance status` shows the progress.")
    private boolean noWait;

    @Option(
        names = "--wait",
        paramLabel = "TIME",
        defaultValue = "24h",
        description = "How long to wait for completion (${DEFAULT-VALUE}); exit code 1 on timeout.")
    private Duration patience = Duration.ZERO;

    /// Requests the ring change and returns the exit code.
    int change(AdminOptions options, Terminal terminal, ChangeRingRequest.Builder request) {
      try (var admin = options.connect();
          var progress = new Progress(terminal, "virtual nodes moved")) {
        ChangeRingResponse begun =
            begin(admin, request.setId(Randomness.identity()).build(), terminal, progress);
        if (!noWait
            && RingReport.of(admin.cluster().getState(), 0).paused()
            && !request.hasUndo()) {
          terminal
              .err()
              .println("rebalancing is paused: waiting for `halcyon admin rebalance resume`");
          terminal.flush();
        }
        RingOutcome outcome = new RingOutcome(request.build(), begun);
        RingReport last = noWait ? null : await(admin, outcome, progress);
        progress.clear();
        Optional<String> undone = last == null ? Optional.empty() : outcome.undone(last);
        if (undone.isPresent()) {
          terminal.err().println("the change was undone: " + undone.get());
          terminal.flush();
          return 1;
        }
        boolean settled = last != null && outcome.isComplete(last);
        String added = settled ? " added; " : " is being added; ";
        Row row =
            Row.of("vnodes", begun.getVnodes())
                .with("shard", begun.getShard() == 0 ? null : "s" + begun.getShard())
                .with("done", settled);
        new Printer(terminal, options.format())
            .single(
                row,
                (begun.getShard() == 0 ? "" : "s" + begun.getShard() + added)
                    + "virtual nodes "
                    + (settled ? "moved: " : "on their way: ")
                    + begun.getVnodes()
                    + (settled || last == null ? "" : "\nthe time is up; " + last));
        return settled || noWait ? 0 : 1;
      }
    }

    /// Starts the change, retrying while a split or merge outlasts a single request.
    private ChangeRingResponse begin(
        AdminConnection admin, ChangeRingRequest request, Terminal terminal, Progress progress) {
      String reported = "";
      while (true) {
        try {
          return admin.changeRing(request);
        } catch (HalcyonException e) {
          if (!(e.failure() instanceof Failure.Overloaded busy)
              || progress.elapsed().compareTo(patience) >= 0) {
            throw e;
          }
          String cause = busy.detail();
          if (!cause.equals(reported)) {
            terminal.err().println("waiting: " + cause);
            terminal.flush();
            reported = cause;
          }
          pause(busy.retryAfter().toMillis());
        }
      }
    }

    /// Waits until the change is complete or undone, or the wait times out, and returns the last
    /// status.
    private RingReport await(AdminConnection admin, RingOutcome outcome, Progress progress) {
      while (true) {
        RingReport report =
            RingReport.of(admin.cluster().getState(), SystemClock.INSTANCE.millis());
        if (outcome.isDecided(report) || progress.elapsed().compareTo(patience) >= 0) {
          return report;
        }
        progress.at(report.total() - report.left(), report.done());
        pause(Math.clamp(progress.elapsed().toMillis() / 10, POLL_MILLIS_MIN, POLL_MILLIS_MAX));
      }
    }

    private static void pause(long millis) {
      try {
        new CountDownLatch(1).await(millis, TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new HalcyonException(
            new Failure.Unavailable("interrupted; a move that has begun continues"));
      }
    }
  }

  static long bytes(AdminOptions options, String size) {
    try {
      return ByteSize.parse(size).bytes();
    } catch (IllegalArgumentException e) {
      throw options.wrong("write a size, for instance 20MiB: " + e.getMessage());
    }
  }

  @Command(
      name = "split",
      header = "Splits a shard in two on the same nodes, without copying data.",
      description = "Waits until both halves serve. A split cannot be paused or undone.")
  static final class Split implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    @Mixin private final Completion completion = new Completion();
    private final Terminal terminal;

    @Parameters(paramLabel = "SHARD", description = "For instance s1.")
    private String shard = "";

    Split(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      int id = options.shard(shard);
      return completion.change(
          options,
          terminal,
          ChangeRingRequest.newBuilder().setSplitShard(SplitShard.newBuilder().setShard(id)));
    }
  }

  @Command(
      name = "add",
      header = "Adds a shard by splitting the one with the largest share of the ring.",
      description = {
        "Waits until both halves serve. Their replicas then spread over the nodes.",
        "With --throttle, or if rebalancing is paused or that shard cannot split, the new shard "
            + "instead copies an even share from the others. Only that can be paused or undone."
      })
  static final class Add implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    @Mixin private final MoveOptions pace = new MoveOptions();
    private final Terminal terminal;

    Add(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      var add = AddShard.newBuilder().setPreferSplit(pace.throttle == null);
      return pace.change(options, terminal, ChangeRingRequest.newBuilder().setAddShard(add));
    }
  }

  @Command(
      name = "remove",
      header = "Moves a shard's data to the other shards and removes it.",
      description = "Waits for completion; interrupting the wait does not stop the move.")
  static final class Remove implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    @Mixin private final MoveOptions pace = new MoveOptions();
    private final Terminal terminal;

    @Parameters(paramLabel = "SHARD", description = "For instance s3.")
    private String shard = "";

    Remove(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      int id = options.shard(shard);
      return pace.change(
          options,
          terminal,
          ChangeRingRequest.newBuilder().setRemoveShard(RemoveShard.newBuilder().setShard(id)));
    }
  }

  @Command(
      name = "move-vnode",
      header = "Moves one virtual node, the range of tokens that a key belongs to.")
  static final class Move implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    @Mixin private final MoveOptions pace = new MoveOptions();
    private final Terminal terminal;

    @Option(
        names = "--key",
        paramLabel = "KEY",
        required = true,
        description = "A key of the key-value store; its virtual node moves.")
    private String key = "";

    @Option(names = "--to", paramLabel = "SHARD", required = true, description = "For instance s2.")
    private String to = "";

    Move(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      long token = StoredKey.token(StoredKey.kv(key.getBytes(StandardCharsets.UTF_8)));
      int shard = options.shard(to);
      return pace.change(
          options,
          terminal,
          ChangeRingRequest.newBuilder()
              .setMoveVnode(MoveVnode.newBuilder().setToken(token).setTo(shard)));
    }
  }
}
