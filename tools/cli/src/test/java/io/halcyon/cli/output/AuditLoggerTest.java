package io.halcyon.cli.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.core.joran.spi.JoranException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.router.audit.Actor;
import io.halcyon.router.audit.AuditTrail;
import io.halcyon.router.audit.Protocol;
import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.audit.AuditEvent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class AuditLoggerTest {
  private final LoggerContext context = new LoggerContext();
  private final Logger audit = context.getLogger(AuditTrail.LOGGER);

  @ParameterizedTest
  @ValueSource(strings = {"server", "json", "file"})
  void aServersLevelDoesNotSwitchTheTrailOff(String form, @TempDir Path directory)
      throws JoranException {
    context.putProperty("HALCYON_LOG_LEVEL", "ERROR");
    context.putProperty("halcyon.log.file", directory.resolve("log").toString());
    var configurator = new JoranConfigurator();
    configurator.setContext(context);
    configurator.doConfigure(getClass().getResource("/logback-" + form + ".xml"));

    AuditLogger.configure(context, null);

    assertThat(context.getLogger("other").isWarnEnabled()).isFalse();
    assertThat(audit.isInfoEnabled()).isTrue();
    assertThat(AuditLogger.isChecked(context)).isTrue();
    context.stop();
  }

  @Test
  void onlyAnExplicitChoiceSwitchesItOff() {
    AuditLogger.configure(context, "off");
    assertThat(audit.isErrorEnabled()).isFalse();
    assertThatThrownBy(() -> AuditLogger.configure(context, "no"))
        .hasMessageContaining("on or off");
  }

  @Test
  void anAsynchronousAppenderHidesFailures() {
    var async = new AsyncAppender();
    async.setContext(context);
    async.addAppender(new CheckedAppender());
    audit.addAppender(async);

    assertThat(AuditLogger.isChecked(context)).isFalse();
  }

  /// Takes a number of bytes, and then fails.
  private static final class Disk extends OutputStream {
    final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    volatile int capacity = Integer.MAX_VALUE;

    @Override
    public void write(int b) throws IOException {
      if (bytes.size() >= capacity) {
        throw new IOException("No space left on device");
      }
      bytes.write(b);
    }
  }

  @Test
  void aRecordThatAFullDiskHasCutIsRefusedAndLaterWrittenOnALineOfItsOwn() {
    Disk disk = new Disk();
    CheckedAppender appender =
        new CheckedAppender() {
          @Override
          OutputStream open() {
            return disk;
          }
        };
    appender.setContext(context);
    appender.start();
    Logger logger = (Logger) LoggerFactory.getLogger(AuditTrail.LOGGER);
    Level level = logger.getLevel();
    logger.setLevel(Level.INFO);
    logger.setAdditive(false);
    logger.addAppender(appender);
    try (AuditTrail trail = AuditTrail.start(1, "host", SystemClock.INSTANCE)) {
      Eventually.holds("the first record", () -> trail.written() == 1);
      disk.capacity = disk.bytes.size() + 60;
      Actor ann = new Actor("ann", true, "", Protocol.GRPC, "", "");
      assertThatThrownBy(() -> trail.attempt(ann, AuditEvent.of(AuditClass.DDL, "DROP", "t")))
          .hasMessageContaining("cannot write its audit log");
      disk.capacity = Integer.MAX_VALUE;
      Eventually.holds("the queued records", () -> trail.written() == 3);
    } finally {
      logger.detachAppender(appender);
      logger.setAdditive(true);
      logger.setLevel(level);
    }

    assertThat(disk.bytes.toString(StandardCharsets.UTF_8).lines())
        .hasSize(5)
        .allMatch(line -> line.indexOf("audit - ") == line.lastIndexOf("audit - "))
        .filteredOn(line -> line.contains(" seq="))
        .hasSize(4);
  }
}
