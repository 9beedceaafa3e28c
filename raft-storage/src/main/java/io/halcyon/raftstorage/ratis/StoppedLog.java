package io.halcyon.raftstorage.ratis;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.engine.format.AppliedPosition;
import io.halcyon.raftstorage.engine.rocks.ReadErrors;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.ratis.files.LogSegments;
import io.halcyon.raftstorage.ratis.files.MembersFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.SizeInBytes;

/// The log of a replica on a stopped node, for the recovery of a shard that has lost its quorum
/// (docs/internals/raft-and-ratis.md#lost-quorum). The caller holds the lock of the node's
/// directory. Not thread-safe.
public final class StoppedLog {
  /// Lost replicas may have seen later terms than this replica, but not this many more.
  private static final long TERMS_SKIPPED = 1_000_000;

  private final Path group;
  private final Path current;
  private AppliedPosition last;
  private LogEntryProto configuration = LogEntryProto.getDefaultInstance();

  /// Whether the store is ahead of all log files, as after a checkpoint.
  private boolean overtaken = true;

  private StoppedLog(Path group, AppliedPosition stored) {
    this.group = group;
    this.current = group.resolve("current");
    this.last = stored;
  }

  /// Reads a replica's log, without changing anything.
  ///
  /// @param directory the directory of {@link RatisHost.Setup}
  /// @param stored the applied position of the replica's store
  /// @param entries called, in no particular order, with each entry that takes effect if committed
  /// @throws HalcyonException with `Corrupted` if the log is missing or damaged, or lacks a file
  public static StoppedLog read(
      Path directory,
      String clusterId,
      ShardId shard,
      AppliedPosition stored,
      Consumer<EntryReader> entries)
      throws IOException {
    StoppedLog log = new StoppedLog(group(directory, clusterId, shard), stored);
    Optional<String> damage;
    try {
      damage = log.load(stored, entries);
    } catch (ReadErrors.UnreadableFileException e) {
      throw new HalcyonException(e.failure(shard), e);
    }
    if (damage.isPresent()) {
      throw new HalcyonException(new Failure.Corrupted(shard, damage.get()));
    }
    return log;
  }

  public static Path group(Path directory, String clusterId, ShardId shard) {
    String name = GroupNames.of(clusterId).group(shard).getUuid().toString();
    return directory.resolve(RatisHost.GROUPS).resolve(name);
  }

  /// Reads all entries. Returns a description of the damage if there is any.
  private Optional<String> load(AppliedPosition stored, Consumer<EntryReader> entries)
      throws IOException {
    if (!StrictFiles.isDirectory(current)) {
      return Optional.of("its log is missing");
    }
    Optional<String> damage = LogSegments.damage(current);
    if (damage.isEmpty()) {
      damage = LogSegments.damageAtEnd(current, stored.index());
    }
    if (damage.isPresent()) {
      return damage;
    }
    MembersFile.read(current).ifPresent(saved -> configuration = saved);
    for (Path file : LogSegments.files(current)) {
      LogSegments.entries(file).forEach(entry -> note(entry, entries));
    }
    return overtaken ? Optional.empty() : LogSegments.gap(current, stored.index());
  }

  private void note(LogEntryProto entry, Consumer<EntryReader> entries) {
    if (entry.getIndex() >= last.index()) {
      last = new AppliedPosition(entry.getTerm(), entry.getIndex());
      overtaken = false;
    }
    if (entry.hasConfigurationEntry() && entry.getIndex() >= configuration.getIndex()) {
      configuration = entry;
    }
    if (entry.hasStateMachineLogEntry()) {
      EntryReader reader = EntryBytes.reader(entry.getStateMachineLogEntry().getLogData());
      if (reader.evaluatedTerm() == entry.getTerm()) {
        entries.accept(reader);
      }
    }
  }

  /// Returns the last entry, committed or not; its term is 0 if the replica never had one.
  public AppliedPosition last() {
    return last;
  }

  /// Returns the voters, or an empty list if they are unknown or a change is in progress.
  public List<NodeId> voters() {
    RaftConfigurationProto members = configuration.getConfigurationEntry();
    return members.getOldPeersCount() > 0
        ? List.of()
        : members.getPeersList().stream()
            .map(peer -> GroupNames.node(RaftPeerId.valueOf(peer.getId())))
            .sorted()
            .toList();
  }

  /// Makes this replica the only voter of its group. When it is opened it commits all its entries,
  /// and entries that only other replicas had are lost. May be repeated after a crash, after
  /// reading the log again.
  ///
  /// @param address the address on which the node listens for its peers
  /// @param entry builds one more entry to append, for the given term
  public void makeOnlyVoter(NodeId self, String address, LongFunction<byte[]> entry)
      throws IOException {
    long term = skipTerms();
    if (overtaken) {
      LogSegments.deleteAll(current);
    }
    var voter =
        RaftPeerProto.newBuilder()
            .setId(GroupNames.peer(self).toByteString())
            .setAddress(address)
            .setStartupRole(RaftPeerRole.FOLLOWER);
    var effects =
        StateMachineLogEntryProto.newBuilder()
            .setClientId(ClientId.randomId().toByteString())
            .setLogData(UnsafeByteOperations.unsafeWrap(entry.apply(term)));
    LogSegments.append(
        current,
        List.of(
            after(1, term)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder().addPeers(voter))
                .build(),
            after(2, term).setStateMachineLogEntry(effects).build()));
    // A snapshot notice may have left a saved configuration with a greater index than the new one.
    MembersFile.delete(current);
  }

  private LogEntryProto.Builder after(int count, long term) {
    return LogEntryProto.newBuilder().setTerm(term).setIndex(last.index() + count);
  }

  private long skipTerms() throws IOException {
    try (RaftStorage storage =
        RaftStorage.newBuilder()
            .setDirectory(group.toFile())
            .setOption(RaftStorage.StartupOption.RECOVER)
            .setStorageFreeSpaceMin(SizeInBytes.ZERO)
            .build()) {
      storage.initialize();
      long term = storage.getMetadataFile().getMetadata().getTerm() + TERMS_SKIPPED;
      storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(term, null));
      DurableFiles.force(current);
      return term;
    }
  }
}
