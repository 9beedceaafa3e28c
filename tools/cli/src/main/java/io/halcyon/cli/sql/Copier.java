package io.halcyon.cli.sql;

import io.halcyon.cli.input.InvalidInputException;
import io.halcyon.cli.input.TextInput;
import io.halcyon.cli.output.Terminal;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/// Transfers `COPY` data between the session and a file, a script or standard output, and converts
/// its encoding. Not thread-safe.
final class Copier {
  /// The source of the data of a `COPY FROM STDIN`.
  interface InlineData {
    /// @param encoding of this data
    CopyLines open(Charset encoding) throws IOException;
  }

  private final Connection connection;
  private final ClientEncoding encoding;
  private final Terminal terminal;

  Copier(Connection connection, ClientEncoding encoding, Terminal terminal) {
    this.connection = connection;
    this.encoding = encoding;
    this.terminal = terminal;
  }

  /// @return how many rows were copied
  long copy(CopyStatement copy, InlineData inline) throws IOException {
    Charset charset = Objects.requireNonNullElse(copy.encoding(), encoding.current());
    if (copy.usesStandardStream() && copy.in()) {
      return fromScript(copy, inline.open(charset));
    }
    if (copy.usesStandardStream() || (!copy.in() && copy.target().is("pstdout"))) {
      return write(
          copy,
          terminal.data(),
          Objects.requireNonNullElse(copy.encoding(), StandardCharsets.UTF_8));
    }
    if (copy.in() && copy.target().is("pstdin")) {
      return read(copy, terminal.in(), charset);
    }
    if (copy.target().is("program") || copy.target().is("stdin") || copy.target().is("stdout")) {
      throw new IllegalArgumentException(
          "copy from a file or STDIN, or to a file or STDOUT; not " + copy.target().text());
    }
    Path file = Path.of(copy.target().unquoted());
    try {
      return copy.in() ? fromFile(copy, file, charset) : toFile(copy, file, charset);
    } catch (InvalidInputException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }

  private long fromScript(CopyStatement copy, CopyLines data) throws IOException {
    try {
      return connection.session().copyIn(copy.sql(), data);
    } finally {
      data.skipRest();
    }
  }

  private long fromFile(CopyStatement copy, Path file, Charset charset) throws IOException {
    try (InputStream bytes = Files.newInputStream(file)) {
      return read(copy, bytes, charset);
    }
  }

  private long toFile(CopyStatement copy, Path file, Charset charset) throws IOException {
    try (OutputStream sink = new BufferedOutputStream(Files.newOutputStream(file))) {
      return write(copy, sink, charset);
    }
  }

  private long read(CopyStatement copy, InputStream bytes, Charset charset) throws IOException {
    InputStream data = copy.binary() ? bytes : CopyLines.of(new TextInput(bytes, charset), false);
    return connection.session().copyIn(copy.sql(), data);
  }

  private long write(CopyStatement copy, OutputStream sink, Charset charset) throws IOException {
    boolean exact = copy.binary() || charset.equals(StandardCharsets.UTF_8);
    OutputStream out = exact ? sink : new EncodedOutput(sink, charset);
    long rows = connection.session().copyOut(copy.sql(), out);
    out.flush();
    return rows;
  }
}
