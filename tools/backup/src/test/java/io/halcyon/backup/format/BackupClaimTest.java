package io.halcyon.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.store.PendingFile;
import io.halcyon.backup.store.Store;
import io.halcyon.backup.store.Stores;
import io.halcyon.core.runtime.Randomness;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupClaimTest {
  private static final int WRITERS = 6;

  @TempDir Path directory;

  private BackupDirectory place() {
    return new BackupDirectory(new Stores().at(directory + "/backup"), null);
  }

  @Test
  void oneOfSeveralWritersGetsADirectory() throws Exception {
    CyclicBarrier checked = new CyclicBarrier(WRITERS);
    Callable<Boolean> writer =
        () -> {
          place().begin();
          checked.await();
          try {
            BackupClaim.take(place(), Randomness.identity()).requireHeld();
            return true;
          } catch (BackupException e) {
            assertThat(e).hasMessageContaining("another backup");
            return false;
          }
        };
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      assertThat(threads.invokeAll(Collections.nCopies(WRITERS, writer)))
          .extracting(Future::resultNow)
          .containsOnlyOnce(true);
    }
    assertThat(place().hasOnlyBackupFiles()).isTrue();
  }

  @Test
  void aWriterNoticesThatItsLocationWasDeletedAndReused() throws IOException {
    BackupClaim first = BackupClaim.take(place(), Randomness.identity());
    place().delete();
    BackupClaim second = BackupClaim.take(place(), Randomness.identity());

    assertThatThrownBy(first::requireHeld).hasMessageContaining("was deleted");
    first.release();
    assertThat(BackupClaim.isTaken(place())).isTrue();
    second.release();
    assertThat(place().store().isEmpty()).isTrue();
  }

  @Test
  void aWriterYieldsToOneThatTakesNoClaim() throws IOException {
    place().store().write("CONTINUOUS", new byte[1]);

    assertThatThrownBy(() -> BackupClaim.take(place(), Randomness.identity())).hasMessageContaining("another backup");
    assertThat(place().store().files()).containsExactly("CONTINUOUS");
  }

  @Test
  void aFileIsNotReplacedWhileOrAfterItIsWritten() throws IOException {
    Store store = place().store();
    try (PendingFile first = store.create("file")) {
      first.out().write(1);
      assertThatThrownBy(() -> store.create("file", new byte[2]))
          .isInstanceOf(FileAlreadyExistsException.class);
      first.finish();
    }
    assertThatThrownBy(() -> store.create("file", new byte[2]))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThat(store.sizes()).hasSize(1).containsEntry("file", 1L);
  }
}
