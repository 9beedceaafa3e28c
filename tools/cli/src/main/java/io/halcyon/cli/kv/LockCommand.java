package io.halcyon.cli.kv;

import io.halcyon.cli.output.Bytes;
import io.halcyon.cli.output.Row;
import io.halcyon.client.Fence;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.HeldLock;
import io.halcyon.client.Holder;
import io.halcyon.client.Lease;
import io.halcyon.client.Observation;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Acquires, releases and observes locks and elections.
@Command(
    name = "lock",
    aliases = "elect",
    header = "Acquires, releases and observes locks and elections.",
    footerHeading = "%nExample:%n",
    footer = "  halcyon kv lock acquire jobs/nightly")
final class LockCommand implements Runnable {
  private static final Duration OWN_LEASE = Duration.ofSeconds(10);
  private static final Duration FOREVER = Duration.ofDays(36_500);

  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  static CommandLine line(KvContext context) {
    return new CommandLine(new LockCommand())
        .addSubcommand(new Acquire(context))
        .addSubcommand(new Proclaim(context))
        .addSubcommand(new Release(context))
        .addSubcommand(new Observe(context));
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "name what to do: " + String.join(", ", spec.subcommands().keySet()));
  }

  private static void print(Holder holder, KvOptions options) {
    Fence fence = holder.fence();
    String text =
        fence.name()
            + ":"
            + fence.token()
            + (holder.value().isEmpty() ? "" : "  " + holder.value());
    options
        .printer()
        .single(
            Row.of("held", true)
                .with("name", fence.name())
                .with("token", Long.toString(fence.token()))
                .with("lease", Long.toString(holder.lease()))
                .with("value", holder.value()),
            Bytes.TEXT.show(text.getBytes(StandardCharsets.UTF_8)));
  }

  @Command(
      name = "acquire",
      aliases = "campaign",
      header = "Waits for a lock, and prints its fence, NAME:TOKEN.",
      description = "Without --lease it holds the lock on a lease of 10 s until it is interrupted.",
      footerHeading = "%nExample:%n",
      footer = "  halcyon kv lock acquire jobs/nightly --lease 4211 --wait 10s")
  static final class Acquire implements Callable<Integer> {
    @Mixin private final KvOptions options;

    @Parameters(index = "0", paramLabel = "NAME", description = "The lock or election.")
    private String name = "";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "VALUE",
        description = "What to publish as the leader.")
    private String value = "";

    @Option(
        names = "--lease",
        paramLabel = "ID",
        description = "The lease that is to hold the lock.")
    private long leaseId;

    @Option(
        names = "--wait",
        paramLabel = "TIME",
        description = "Give up after this time; 0s: do not wait.")
    private @Nullable String patience;

    Acquire(KvContext context) {
      this.options = new KvOptions(context);
    }

    @Override
    public Integer call() {
      try (var connection = options.connect()) {
        HalcyonClient client = connection.client();
        if (leaseId != 0) {
          return acquire(client, leaseId) ? 0 : 1;
        }
        try (Lease own = client.leases().grant(OWN_LEASE)) {
          return acquire(client, own.id()) ? LeaseCommand.hold(own) : 1;
        }
      }
    }

    private boolean acquire(HalcyonClient client, long lease) {
      Optional<HeldLock> held =
          patience == null
              ? Optional.of(client.locks().campaign(name, lease, value))
              : client
                  .locks()
                  .tryCampaign(name, lease, value, options.duration("--wait", patience));
      held.ifPresentOrElse(
          lock -> print(new Holder(lease, lock.fence(), value), options),
          () -> options.printer().single(Row.of("held", false), "not acquired"));
      return held.isPresent();
    }
  }

  @Command(
      name = "proclaim",
      header = "Replaces the leader's value.",
      footerHeading = "%nExample:%n",
      footer = "  halcyon kv lock proclaim scheduler:1177 host-b")
  static final class Proclaim implements Callable<Integer> {
    @Mixin private final KvOptions options;

    @Parameters(index = "0", paramLabel = "NAME:TOKEN", description = "The fence of the leader.")
    private String fence = "";

    @Parameters(index = "1", paramLabel = "VALUE", description = "What to publish.")
    private String value = "";

    Proclaim(KvContext context) {
      this.options = new KvOptions(context);
    }

    @Override
    public Integer call() {
      try (var connection = options.connect()) {
        connection.client().locks().proclaim(WriteOptionsMixin.fence(fence, options), value);
        options.printer().single(Row.of("proclaimed", true), "proclaimed");
        return 0;
      }
    }
  }

  @Command(
      name = "release",
      aliases = "resign",
      header = "Gives up a lock, or the place in its queue.",
      footerHeading = "%nExample:%n",
      footer = "  halcyon kv lock release jobs/nightly --lease 4211")
  static final class Release implements Callable<Integer> {
    @Mixin private final KvOptions options;

    @Parameters(index = "0", paramLabel = "NAME", description = "The lock or election.")
    private String name = "";

    @Option(
        names = "--lease",
        required = true,
        paramLabel = "ID",
        description = "The lease that holds the lock.")
    private long leaseId;

    Release(KvContext context) {
      this.options = new KvOptions(context);
    }

    @Override
    public Integer call() {
      try (var connection = options.connect()) {
        boolean released = connection.client().locks().release(name, leaseId);
        options
            .printer()
            .single(
                Row.of("released", released),
                released ? "released" : "the lease neither holds the lock nor waits for it");
        return released ? 0 : 1;
      }
    }
  }

  @Command(
      name = "observe",
      header = "Prints the holder, then each change.",
      footerHeading = "%nExample:%n",
      footer = "  halcyon kv lock observe scheduler --count 1")
  static final class Observe implements Callable<Integer> {
    @Mixin private final KvOptions options;

    @Parameters(index = "0", paramLabel = "NAME", description = "The lock or election.")
    private String name = "";

    @Option(names = "--count", paramLabel = "N", description = "End after N lines (0: never).")
    private long count;

    Observe(KvContext context) {
      this.options = new KvOptions(context);
    }

    @Override
    public Integer call() {
      try (var connection = options.connect();
          Observation observation = connection.client().locks().observe(name)) {
        for (long seen = 0; count <= 0 || seen < count; seen++) {
          Optional<Observation.Change> change = observation.poll(FOREVER);
          if (change.isEmpty()) {
            break;
          }
          change
              .get()
              .holder()
              .ifPresentOrElse(
                  holder -> print(holder, options),
                  () -> options.printer().single(Row.of("held", false), "free"));
        }
        return 0;
      }
    }
  }
}
