package io.halcyon.raftstorage.ratis.internal;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;

/// Logs of Ratis without a server, with segments of 2 MiB and entries of up to 4 MiB.
final class TestLogs {
  static final int MIB = 1 << 20;

  private TestLogs() {}

  static RaftLog open(Path directory, StateMachine machine) throws IOException {
    var properties = new RaftProperties();
    Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(2 * MIB));
    Log.setPreallocatedSize(properties, SizeInBytes.valueOf(128 << 10));
    Log.setWriteBufferSize(properties, SizeInBytes.valueOf(4 * MIB + 8));
    Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(4 * MIB));
    RaftStorage storage =
        RaftStorage.newBuilder()
            .setDirectory(directory.toFile())
            .setOption(RaftStorage.StartupOption.RECOVER)
            .setStorageFreeSpaceMin(SizeInBytes.ZERO)
            .build();
    storage.initialize();
    RaftLog log =
        SegmentedRaftLog.newBuilder()
            .setMemberId(
                RaftGroupMemberId.valueOf(RaftPeerId.valueOf("n1"), RaftGroupId.emptyGroupId()))
            .setStateMachine(machine)
            .setStorage(storage)
            .setProperties(properties)
            .build();
    log.open(RaftLog.INVALID_LOG_INDEX, _ -> {});
    return log;
  }

  static LogEntryProto entry(long term, long index, int bytes) {
    var data = ByteString.copyFromUtf8(Character.toString('a' + (int) (index % 26)).repeat(bytes));
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(data))
        .build();
  }
}
