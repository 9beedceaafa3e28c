package io.halcyon.cli.kv;

import io.halcyon.cli.connection.RouterOptions;
import io.halcyon.cli.output.Bytes;
import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.client.Entry;
import io.halcyon.core.config.DurationText;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options of every kv command.
final class KvOptions {
  private final KvContext context;

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init") // set by picocli
  CommandSpec spec;

  @Mixin private RouterOptions shared = new RouterOptions();

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "Timeout, including retries (10s; 1m for each batch of an import).")
  private @Nullable Duration timeout;

  @Option(names = "--hex", description = "Keys and values are read and shown in hexadecimal.")
  boolean hex;

  @Option(names = "--base64", description = "Keys and values are read and shown in base 64.")
  boolean base64;

  KvOptions(KvContext context) {
    this.context = context;
  }

  Clients.Lease connect() {
    return connect(Duration.ofSeconds(10));
  }

  /// @param usual the default timeout, used if the command line sets none
  Clients.Lease connect(Duration usual) {
    try {
      return context.clients().lease(shared::routers, timeout == null ? usual : timeout);
    } catch (IllegalArgumentException e) {
      throw wrong(String.valueOf(e.getMessage()));
    }
  }

  Printer printer() {
    return new Printer(context.terminal(), shared.format());
  }

  Bytes bytes() {
    if (hex && base64) {
      throw wrong("--hex and --base64 exclude each other");
    }
    return hex ? Bytes.HEX : base64 ? Bytes.BASE64 : Bytes.TEXT;
  }

  /// Decodes a key or value given on the command line.
  byte[] read(String typed) {
    try {
      return bytes().read(typed);
    } catch (IllegalArgumentException e) {
      throw wrong(String.valueOf(e.getMessage()));
    }
  }

  /// Returns a usage error, which makes the process exit with code 2.
  ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  Duration duration(String option, String typed) {
    try {
      return DurationText.parse(typed);
    } catch (IllegalArgumentException e) {
      throw wrong(option + ": " + e.getMessage());
    }
  }

  /// Returns a key-value pair as an output row, omitting the value if `keysOnly` is set.
  Row row(Entry entry, boolean keysOnly) {
    Bytes form = bytes();
    Row row = new Row();
    if (shared.format() == OutputFormat.JSON) {
      form.add(row, "key", entry.key());
      if (!keysOnly) {
        form.add(row, "value", entry.value());
      }
      row.with("timestamp", entry.timestamp());
      entry.expiresAt().ifPresent(at -> row.with("expiresAt", at.toString()));
      return row;
    }
    row.with("key", form.show(entry.key()));
    if (!keysOnly) {
      row.with("value", form.show(entry.value()));
    }
    return row;
  }
}
