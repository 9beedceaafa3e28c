package io.halcyon.raftstorage.ratis.files;

import io.halcyon.core.file.DurableFiles;
import io.halcyon.raftstorage.engine.rocks.ReadErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/// A second copy of Ratis's file that holds a group's latest configuration entry
/// (docs/internals/raft-and-ratis.md#workarounds).
///
/// When the disk is full, Ratis can leave its own file empty or stale. Once the log is purged or
/// replaced by a checkpoint, the replica would no longer know its members.
///
/// Thread-safe.
///
/// Without its workaround for Ratis, this test fails:
/// - `RatisFailureIT#aCheckpointDoesNotTakeThePlaceOfTheOnlyCopyOfTheMembers`
public final class MembersFile {
  private static final String RATIS = "raft-meta.conf";
  private static final String RATIS_FIRST = "raft-meta.bootstrap";
  private static final String OWN = "members";

  private final Path file;
  private LogEntryProto written;

  /// @param current the log's directory
  public MembersFile(Path current) throws IOException {
    this.file = current.resolve(OWN);
    this.written = entry(file).orElse(LogEntryProto.newBuilder().setIndex(-1).build());
  }

  /// Returns the later of the two copies in a log's directory, if there is one.
  public static Optional<LogEntryProto> read(Path current) throws IOException {
    return Stream.of(entry(current.resolve(RATIS)), entry(current.resolve(OWN)))
        .flatMap(Optional::stream)
        .reduce(BinaryOperator.maxBy(Comparator.comparingLong(LogEntryProto::getIndex)));
  }

  /// Repairs Ratis's file in a log that is not open.
  public static void repair(Path current) throws IOException {
    Optional<LogEntryProto> latest = read(current);
    if (latest.isPresent() && !latest.equals(entry(current.resolve(RATIS)))) {
      DurableFiles.write(current.resolve(RATIS), latest.get().toByteArray());
    } else if (latest.isEmpty()) {
      // Ratis would not start with a file that is empty or cut off.
      Files.deleteIfExists(current.resolve(RATIS));
    }
    // Until a configuration is applied, the members are those that the log is opened with. Ratis
    // would keep those of the first start, and refuse others.
    Files.deleteIfExists(current.resolve(RATIS_FIRST));
  }

  /// Deletes both copies in a log that is not open and that contains a superseding configuration
  /// entry.
  public static void delete(Path current) throws IOException {
    Files.deleteIfExists(current.resolve(RATIS));
    Files.deleteIfExists(current.resolve(OWN));
    DurableFiles.force(current);
  }

  private static Optional<LogEntryProto> entry(Path file) throws IOException {
    if (!ReadErrors.exists(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(LogEntryProto.parseFrom(ReadErrors.readAllBytes(file)))
          .filter(LogEntryProto::hasConfigurationEntry);
    } catch (InvalidProtocolBufferException cutOff) {
      return Optional.empty();
    }
  }

  /// Saves the configuration that Ratis has just tried to save.
  public synchronized void save(long index, RaftConfigurationProto members) throws IOException {
    LogEntryProto entry =
        LogEntryProto.newBuilder().setIndex(index).setConfigurationEntry(members).build();
    if (!entry.equals(written)) {
      DurableFiles.write(file, entry.toByteArray());
      written = entry;
    }
  }

  /// Saves an applied configuration unless it or a later one is already saved. Saving may have
  /// failed before the replica was last opened.
  public synchronized void catchUp(RaftConfiguration members) throws IOException {
    if (members.getLogEntryIndex() > written.getIndex()) {
      save(
          members.getLogEntryIndex(),
          LogProtoUtils.toRaftConfigurationProtoBuilder(members).build());
    }
  }
}
