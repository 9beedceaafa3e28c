package io.halcyon.raftstorage.ratis;

import io.halcyon.core.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/// Ratis's copy of the last entry that names a group's members (ADR-0040).
///
/// Ratis goes on if the disk refuses that file, which is empty or old then. So it is looked at
/// before the log, which has the other copy, is purged or gives way to a checkpoint.
final class MembersFile {
  private static final String NAME = "raft-meta.conf";

  private MembersFile() {}

  /// Returns the entry that is saved in a log's directory, if one is.
  static Optional<LogEntryProto> read(Path current) throws IOException {
    Path file = current.resolve(NAME);
    return Files.exists(file)
        ? Optional.of(LogEntryProto.parseFrom(Files.readAllBytes(file)))
            .filter(LogEntryProto::hasConfigurationEntry)
        : Optional.empty();
  }

  /// Sees to it that these members are on the disk, unless no entry has named them yet.
  static void save(Path current, RaftConfiguration members) throws IOException {
    long index = members.getLogEntryIndex();
    if (index < 0) {
      return;
    }
    if (holds(current, members)) {
      // Ratis does not force the file's name.
      DurableFiles.force(current);
    } else {
      DurableFiles.write(
          current.resolve(NAME), LogProtoUtils.toLogEntryProto(members, null, index).toByteArray());
    }
  }

  private static boolean holds(Path current, RaftConfiguration members) throws IOException {
    try {
      return read(current).map(LogProtoUtils::toRaftConfiguration).equals(Optional.of(members));
    } catch (InvalidProtocolBufferException cutOff) {
      return false;
    }
  }
}
