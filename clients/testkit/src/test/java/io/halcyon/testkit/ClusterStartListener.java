package io.halcyon.testkit;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// Appends a test class's name to the file that `-Dhalcyon.test.starts` names, once for each
/// cluster that it has started. `tests/run` holds their number against the tier's budget.
public final class ClusterStartListener implements TestExecutionListener {
  private final String file = System.getProperty("halcyon.test.starts", "");

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    UniqueId.Segment last = test.getUniqueIdObject().getLastSegment();
    if (file.isEmpty() || !last.getType().equals("class")) {
      return;
    }
    String lines = (last.getValue() + "\n").repeat(EmbeddedCluster.STARTS.getAndSet(0));
    try {
      Files.writeString(Path.of(file), lines, CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
