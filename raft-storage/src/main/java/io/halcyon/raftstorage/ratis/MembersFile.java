package io.halcyon.raftstorage.ratis;

import io.halcyon.core.file.DurableFiles;
import io.halcyon.raftstorage.engine.ReadErrors;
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

/// A second copy of Ratis's file with the last entry that names a group's members
/// (docs/internals/raft-and-ratis.md#workarounds).
///
/// When the disk is full Ratis leaves its own file empty or old, and goes on. Once the log is
/// purged, or has given way to a checkpoint, the replica would not know its members any more.
///
/// Thread-safe.
final class MembersFile {
  private static final String RATIS = "raft-meta.conf";
  private static final String OWN = "members";

  private final Path file;
  private LogEntryProto written;

  /// @param current the log's directory
  MembersFile(Path current) throws IOException {
    this.file = current.resolve(OWN);
    this.written = entry(file).orElse(LogEntryProto.newBuilder().setIndex(-1).build());
  }

  /// Returns the later of the two copies in a log's directory, if there is one.
  static Optional<LogEntryProto> read(Path current) throws IOException {
    return Stream.of(entry(current.resolve(RATIS)), entry(current.resolve(OWN)))
        .flatMap(Optional::stream)
        .reduce(BinaryOperator.maxBy(Comparator.comparingLong(LogEntryProto::getIndex)));
  }

  /// Mends Ratis's file of a log that nobody has open.
  static void settle(Path current) throws IOException {
    Optional<LogEntryProto> latest = read(current);
    if (latest.isPresent() && !latest.equals(entry(current.resolve(RATIS)))) {
      DurableFiles.write(current.resolve(RATIS), latest.get().toByteArray());
    }
  }

  /// Deletes both copies of a log that nobody has open, and that has a later word on its members.
  static void delete(Path current) throws IOException {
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

  /// Saves what Ratis has just tried to.
  synchronized void save(long index, RaftConfigurationProto members) throws IOException {
    LogEntryProto entry =
        LogEntryProto.newBuilder().setIndex(index).setConfigurationEntry(members).build();
    if (!entry.equals(written)) {
      DurableFiles.write(file, entry.toByteArray());
      written = entry;
    }
  }

  /// Saves members that were applied, unless they or later ones are: that may have failed before
  /// the replica was last opened.
  synchronized void catchUp(RaftConfiguration members) throws IOException {
    if (members.getLogEntryIndex() > written.getIndex()) {
      save(
          members.getLogEntryIndex(),
          LogProtoUtils.toRaftConfigurationProtoBuilder(members).build());
    }
  }
}
