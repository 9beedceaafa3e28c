package io.halcyon.cli.output;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.encoder.Encoder;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.router.audit.AuditDelivery;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Writes each event to standard output or a file without a buffer, and tells the audit trail when
/// that fails. Logback's own appenders hide such failures. Thread-safe once started.
public class CheckedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
  private final ReentrantLock lock = new ReentrantLock();
  private Encoder<ILoggingEvent> encoder = new TextLogEncoder();
  private @Nullable String file;
  private OutputStream out = OutputStream.nullOutputStream();

  /// Whether the last write has failed, and may have left a part of a line.
  @GuardedBy("lock")
  private boolean torn;

  public void setEncoder(Encoder<ILoggingEvent> encoder) {
    this.encoder = encoder;
  }

  /// Appends to a file instead of standard output.
  public void setFile(String file) {
    this.file = file;
  }

  @Override
  public void start() {
    try {
      out = open();
      super.start();
    } catch (IOException e) {
      addError("cannot open the log " + file, e);
    }
  }

  OutputStream open() throws IOException {
    if (file == null) {
      return new FileOutputStream(FileDescriptor.out);
    }
    Path parent = Path.of(file).toAbsolutePath().getParent();
    if (parent != null) {
      Files.createDirectories(parent);
    }
    // Not a channel, which an interrupted thread would close.
    return new FileOutputStream(file, true);
  }

  @Override
  public void doAppend(ILoggingEvent event) {
    if (!isStarted()) {
      AuditDelivery.failed(new IOException("the log is not open"));
    }
    super.doAppend(event);
  }

  @Override
  protected void append(ILoggingEvent event) {
    try {
      write(encoder.encode(event));
    } catch (IOException | RuntimeException e) {
      AuditDelivery.failed(e);
      addError("cannot write the log", e);
    }
  }

  private void write(byte[] lines) throws IOException {
    lock.lock();
    try {
      if (torn) {
        out.write('\n');
      }
      torn = true;
      out.write(lines);
      torn = false;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void stop() {
    super.stop();
    try {
      if (file != null) {
        out.close();
      }
    } catch (IOException e) {
      addError("cannot close the log " + file, e);
    }
  }
}
