package io.halcyon.raftstorage.engine.maintenance;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.engine.format.AppliedPosition;
import io.halcyon.raftstorage.engine.format.AppliedState;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.MetaKeys;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.ReadErrors;
import io.halcyon.raftstorage.engine.rocks.RocksResources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;

/// Creates checkpoints and reads their applied position.
public final class CheckpointFiles {
  private CheckpointFiles() {}

  /// Copies the store by hard links into `target`, which must not exist; RocksDB flushes first.
  public static Checkpoint create(Database database, RocksResources resources, Path target) {
    link(database, target);
    try {
      List<Path> files = list(target);
      // Entries may have been applied meanwhile, so read the applied position from the copy (S1).
      AppliedPosition position = position(database.shard(), target, resources, false);
      return new Checkpoint(position.term(), position.index(), files);

    } catch (HalcyonException e) {
      // The copy's tables are hard links to those of the store.
      if (ReadErrors.isReadError(e.failure())) {
        database.gate().fail(e.failure());
      }
      throw e;
    } catch (IOException e) {
      throw new HalcyonException(
          new Failure.Internal("checkpoint " + target + ": " + e.getMessage()), e);
    }
  }

  /// Creates the hard-linked copy without opening it.
  public static void link(Database database, Path target) {
    try (org.rocksdb.Checkpoint checkpoint = org.rocksdb.Checkpoint.create(database.rocks())) {
      Path parent = target.toAbsolutePath().getParent();
      if (parent != null) {
        Files.createDirectories(parent);
      }
      checkpoint.createCheckpoint(target.toString());
    } catch (RocksDBException e) {
      throw database.failure(e);
    } catch (IOException e) {
      throw new HalcyonException(new Failure.Unavailable("checkpoint " + target + ": " + e), e);
    }
  }

  /// Returns the applied position of the store in `directory`, which must not be open.
  ///
  /// @param everyBlock whether to read all files and verify the checksum of each block
  /// @throws HalcyonException with `Corrupted` if anything is missing or damaged
  public static AppliedPosition position(
      ShardId shard, Path directory, RocksResources resources, boolean everyBlock) {
    try (Database copy = Database.openReadOnly(shard, directory, resources)) {
      if (everyBlock) {
        copy.rocks().verifyChecksum();
        var _ = BlobFiles.verify(copy, _ -> true);
      }
      byte[] applied = copy.get(ColumnFamily.META, MetaKeys.APPLIED);
      if (applied == null || applied.length != AppliedState.BYTES) {
        throw new HalcyonException(
            new Failure.Corrupted(shard, "store " + directory + " has no applied position"));
      }
      return AppliedState.decode(applied).position();
    } catch (RocksDBException e) {
      throw new HalcyonException(
          new Failure.Corrupted(shard, "store " + directory + ": " + e.getMessage()), e);
    }
  }

  /// Lists a store's files relative to its directory, excluding RocksDB's info logs and lock file.
  private static List<Path> list(Path directory) throws IOException {
    List<Path> names = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.sorted().toList()) {
        if (belongs(file.getFileName()) && StrictFiles.isRegularFile(file)) {
          names.add(file.getFileName());
        }
      }
    }
    return names;
  }

  private static boolean belongs(Path name) {
    String file = name.toString();
    return !file.equals("LOCK") && !file.startsWith("LOG");
  }
}
