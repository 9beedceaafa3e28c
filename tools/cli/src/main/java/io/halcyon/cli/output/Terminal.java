package io.halcyon.cli.output;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine;

/// The input and output streams of a command, either the process's or a test's. Output is UTF-8 in
/// every locale. Control characters are escaped here, so no command can send user-supplied escape
/// sequences to a terminal.
public final class Terminal implements AutoCloseable {
  private static final int BUFFER_BYTES = 64 * 1024;

  private final InputStream in;
  private final PrintStream rawOut;
  private final PrintStream rawErr;
  private final PrintStream out;
  private final PrintStream err;
  private final boolean outIsScreen;
  private final boolean interactive;

  Terminal(
      InputStream in,
      OutputStream out,
      OutputStream err,
      boolean outIsScreen,
      boolean interactive) {
    this.in = in;
    this.rawOut = new PrintStream(out, false, StandardCharsets.UTF_8);
    this.rawErr = new PrintStream(err, true, StandardCharsets.UTF_8);
    this.out = new PrintStream(new EscapingStream(rawOut), false, StandardCharsets.UTF_8);
    this.err = new PrintStream(new EscapingStream(rawErr), true, StandardCharsets.UTF_8);
    this.outIsScreen = outIsScreen;
    this.interactive = interactive;
  }

  /// Returns a terminal on the process's streams. Output is buffered until {@link #flush}.
  public static Terminal system() {
    return new Terminal(
        System.in,
        new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), BUFFER_BYTES),
        new FileOutputStream(FileDescriptor.err),
        Boolean.getBoolean("halcyon.stdout.tty"),
        Boolean.getBoolean("halcyon.stderr.tty"));
  }

  /// Returns a terminal on the given streams.
  public static Terminal of(
      InputStream in, OutputStream out, OutputStream err, boolean interactive) {
    return new Terminal(in, out, err, false, interactive);
  }

  public InputStream in() {
    return in;
  }

  /// Returns standard output for human-readable text. Control characters are escaped.
  public PrintStream out() {
    return out;
  }

  /// Returns standard output for CSV, JSON and exports. It is not escaped unless it is a terminal.
  public PrintStream data() {
    return outIsScreen ? out : rawOut;
  }

  /// Returns {@link #data} as a writer that buffers nothing; closing it leaves the output open.
  public Writer dataWriter() {
    return new Writer() {
      @Override
      public void write(char[] text, int offset, int length) {
        data().print(String.valueOf(text, offset, length));
      }

      @Override
      public void flush() {
        data().flush();
      }

      @Override
      public void close() {
        flush();
      }
    };
  }

  /// Returns standard error; control characters are escaped.
  public PrintStream err() {
    return err;
  }

  /// Returns whether standard error is interactive, so that progress may be drawn there.
  public boolean interactive() {
    return interactive;
  }

  /// Prints a message on standard error, after the output so far.
  public void report(String message) {
    flush();
    err.println(ControlCharacters.indented(message));
  }

  /// Overwrites the current line of standard error, for progress; empty text clears the line.
  ///
  /// @param drawnChars the length of the text that is there
  public void redraw(String text, int drawnChars) {
    String blanks = " ".repeat(Math.max(0, drawnChars - text.length()));
    rawErr.print("\r" + ControlCharacters.oneLine(text) + blanks + (text.isEmpty() ? "\r" : ""));
    rawErr.flush();
  }

  /// Makes a command print its help here, with its colours.
  public void printHelpOf(CommandLine command) {
    command
        .setOut(new PrintWriter(rawOut, true, StandardCharsets.UTF_8))
        .setErr(new PrintWriter(rawErr, true, StandardCharsets.UTF_8));
  }

  /// Flushes the output and checks it for write errors.
  ///
  /// @throws UncheckedIOException if any output was lost
  public void deliver() {
    if (rawOut.checkError()) {
      throw new UncheckedIOException(
          "the output cannot be written: its disk is full, or the pipe is closed",
          new IOException());
    }
  }

  /// Flushes the output.
  public void flush() {
    out.flush();
  }

  @Override
  public void close() {
    out.flush();
    err.flush();
  }
}
