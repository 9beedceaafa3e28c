package io.halcyon.cli.kv;

import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.client.Lease;
import io.halcyon.client.LeaseInfo;
import io.halcyon.client.Leases;
import io.halcyon.core.failure.HalcyonException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Grants, renews and revokes leases.
@Command(
    name = "lease",
    header = "Grants, renews and revokes leases.",
    footerHeading = "%nExample:%n",
    footer = "  halcyon kv lease grant 30s")
final class LeaseCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  static CommandLine line(KvContext context) {
    return new CommandLine(new LeaseCommand())
        .addSubcommand(new Grant(context))
        .addSubcommand(new KeepAlive(context))
        .addSubcommand(new Revoke(context))
        .addSubcommand(new TimeToLive(context));
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "name what to do: " + String.join(", ", spec.subcommands().keySet()));
  }

  private static int ended(long id, KvOptions options) {
    options
        .printer()
        .single(
            Row.of("lease", Long.toString(id)).with("alive", false), "lease " + id + " has ended");
    return 1;
  }

  /// Waits until a lease is lost, or the command is interrupted; returns the exit code.
  static int hold(Lease lease) {
    try {
      throw new HalcyonException(lease.lost().get());
    } catch (InterruptedException e) {
      return 0; // Do not restore the interrupt flag: it would cancel the revocation.
    } catch (ExecutionException e) {
      throw new IllegalStateException("the loss of a lease is told as a value", e);
    }
  }

  @Command(
      name = "grant",
      header = "Grants a lease, and prints its id.",
      footerHeading = "%nExample:%n",
      footer = "  halcyon kv lease grant 30s")
  static final class Grant implements Callable<Integer> {
    @Mixin private final KvOptions options;

    @Parameters(paramLabel = "TIME", description = "The time to live, at least 1s.")
    private String ttl = "";

    Grant(KvContext context) {
      this.options = new KvOptions(context);
    }

    @Override
    public Integer call() {
      Duration life = options.duration("TIME", ttl);
      try (var connection = options.connect()) {
        String id = Long.toString(connection.client().leases().create(life));
        options.printer().single(Row.of("lease", id), id);
        return 0;
      }
    }
  }

  @Command(
      name = "keep-alive",
      header = "Renews a lease until it is interrupted.",
      footerHeading = "%nExample:%n",
      footer = "  halcyon kv lease keep-alive 4211 --once")
  static final class KeepAlive implements Callable<Integer> {
    @Mixin private final KvOptions options;

    @Parameters(paramLabel = "ID", description = "The lease.")
    private long id;

    @Option(names = "--once", description = "Renew it once, and end.")
    private boolean once;

    KeepAlive(KvContext context) {
      this.options = new KvOptions(context);
    }

    @Override
    public Integer call() {
      try (var connection = options.connect()) {
        Leases leases = connection.client().leases();
        if (!leases.keepAlive(id)) {
          return ended(id, options);
        }
        options.printer().single(Row.of("lease", Long.toString(id)).with("alive", true), "renewed");
        if (once) {
          return 0;
        }
        Optional<Lease> adopted = leases.adopt(id);
        if (adopted.isEmpty()) {
          return ended(id, options);
        }
        try {
          return hold(adopted.get());
        } finally {
          adopted.get().stopRenewing();
        }
      }
    }
  }

  @Command(
      name = "revoke",
      header = "Ends a lease: deletes its keys and releases its locks.",
      footerHeading = "%nExample:%n",
      footer = "  halcyon kv lease revoke 4211")
  static final class Revoke implements Callable<Integer> {
    @Mixin private final KvOptions options;

    @Parameters(paramLabel = "ID", description = "The lease.")
    private long id;

    Revoke(KvContext context) {
      this.options = new KvOptions(context);
    }

    @Override
    public Integer call() {
      try (var connection = options.connect()) {
        if (!connection.client().leases().revoke(id)) {
          return ended(id, options);
        }
        options
            .printer()
            .single(Row.of("lease", Long.toString(id)).with("revoked", true), "revoked");
        return 0;
      }
    }
  }

  @Command(
      name = "ttl",
      header = "Shows the time that a lease has left, and its keys.",
      footerHeading = "%nExample:%n",
      footer = "  halcyon kv lease ttl 4211")
  static final class TimeToLive implements Callable<Integer> {
    @Mixin private final KvOptions options;

    @Parameters(paramLabel = "ID", description = "The lease.")
    private long id;

    TimeToLive(KvContext context) {
      this.options = new KvOptions(context);
    }

    @Override
    public Integer call() {
      try (var connection = options.connect()) {
        Optional<LeaseInfo> found = connection.client().leases().timeToLive(id);
        if (found.isEmpty()) {
          return ended(id, options);
        }
        long left = found.get().remaining().toMillis();
        long granted = found.get().ttl().toMillis();
        Printer printer = options.printer();
        printer.single(
            Row.of("lease", Long.toString(id))
                .with("alive", true)
                .with("remainingMillis", left)
                .with("ttlMillis", granted),
            left + " of " + granted + " ms left");
        for (byte[] key : found.get().keys()) {
          Row row = new Row();
          options.bytes().add(row, "key", key);
          printer.single(row, options.bytes().show(key));
        }
        return 0;
      }
    }
  }
}
