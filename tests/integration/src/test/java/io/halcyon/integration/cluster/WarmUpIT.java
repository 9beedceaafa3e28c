package io.halcyon.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.halcyon.router.Router;
import io.halcyon.router.sql.WarmUp;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/// What a router does for itself before its first client comes.
class WarmUpIT {
  @Test
  void succeedsWhereUsersAreCheckedAndLeavesNothing() throws IOException, InterruptedException {
    BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    AppenderBase<ILoggingEvent> listener =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            lines.add(event.getMessage() + Objects.toString(event.getKeyValuePairs(), ""));
          }
        };
    listener.start();
    Logger log = (Logger) LoggerFactory.getLogger(WarmUp.class);
    log.setLevel(Level.INFO);
    log.addAppender(listener);
    try (EmbeddedCluster cluster = Halcyon.cluster(1).shards(1).tls().start()) {
      Router router = cluster.router().startWarmUp();

      assertThat(lines.take()).isEqualTo("SQL is warmed up");
      cluster.awaitReady(Duration.ofMinutes(1));
      assertThat(router.ready()).isTrue();
      assertThat(cluster.client().sql().query("SELECT 1 FROM pg_class WHERE relname = 'a'"))
          .isEmpty();
    } finally {
      log.detachAppender(listener);
    }
  }
}
