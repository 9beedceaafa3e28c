package io.halcyon.cli.migrate.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.halcyon.cli.migrate.database.Address;
import io.halcyon.cli.migrate.database.MigrationException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One of PostgreSQL's client programs. Its methods throw `IOException` if it cannot be run, and
/// {@link MigrationException} if it fails.
///
/// @param program its path, or its name on the `PATH`
record ClientProgram(String program) {
  private static final Pattern ERROR = Pattern.compile("(?m)^\\S+: error: ");

  String version() throws IOException {
    return output(new ProcessBuilder(program, "--version"));
  }

  /// Returns its output.
  ///
  /// @param options the session's only settings, as in `PGOPTIONS`
  String run(List<String> arguments, Address source, String options) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(List.of(program)));
    builder.command().addAll(arguments);
    builder.environment().keySet().removeAll(List.of("PGTZ", "PGDATESTYLE"));
    builder.environment().put("PGOPTIONS", options);
    builder.environment().put("PGCLIENTENCODING", "UTF8");
    if (!source.password().isEmpty()) {
      builder.environment().put("PGPASSWORD", source.password());
    }
    return output(builder);
  }

  private String output(ProcessBuilder builder) throws IOException {
    Process process = builder.start();
    try (InputStream out = process.getInputStream();
        InputStream err = process.getErrorStream()) {
      FutureTask<byte[]> errors = new FutureTask<>(err::readAllBytes);
      Thread.ofVirtual().start(errors);
      String text = new String(out.readAllBytes(), UTF_8);
      if (process.waitFor() != 0) {
        throw new MigrationException(
            "%s failed: %s".formatted(program, withoutProgress(new String(errors.get(), UTF_8))));
      }
      return text;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MigrationException("interrupted", e);
    } catch (ExecutionException e) {
      throw new IOException(e);
    } finally {
      process.destroy();
    }
  }

  /// A verbose program reports its steps before its error. In another language than English, the
  /// last lines have to do.
  private static String withoutProgress(String errors) {
    Matcher error = ERROR.matcher(errors);
    if (error.find()) {
      return errors.substring(error.end()).strip();
    }
    List<String> lines = errors.lines().toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - 3), lines.size()));
  }
}
