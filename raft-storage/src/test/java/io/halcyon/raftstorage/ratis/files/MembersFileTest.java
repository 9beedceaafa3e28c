package io.halcyon.raftstorage.ratis.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MembersFileTest {
  @TempDir Path current;

  private static LogEntryProto entry(long index) {
    var peer =
        RaftPeerProto.newBuilder()
            .setId(RaftPeerId.valueOf("n" + index).toByteString())
            .setStartupRole(RaftPeerRole.FOLLOWER);
    return LogEntryProto.newBuilder()
        .setIndex(index)
        .setConfigurationEntry(RaftConfigurationProto.newBuilder().addPeers(peer))
        .build();
  }

  @Test
  void membersThatWereNotSavedAreBeforeAPurgeButReplaceNoLaterOnes() throws IOException {
    new MembersFile(current).catchUp(LogProtoUtils.toRaftConfiguration(entry(5)));
    new MembersFile(current).catchUp(LogProtoUtils.toRaftConfiguration(entry(3)));

    assertThat(MembersFile.read(current).map(LogEntryProto::getIndex)).contains(5L);
  }

  @Test
  void ratisFileIsMendedIfItIsEmptyOrOlder() throws IOException {
    Path ratis = current.resolve("raft-meta.conf");
    new MembersFile(current).save(5, entry(5).getConfigurationEntry());

    for (byte[] left : new byte[][] {{}, entry(3).toByteArray()}) {
      Files.write(ratis, left);
      MembersFile.repair(current);
      assertThat(ratis).hasBinaryContent(entry(5).toByteArray());
    }

    Files.write(ratis, entry(7).toByteArray());
    MembersFile.repair(current);
    assertThat(ratis).hasBinaryContent(entry(7).toByteArray());
  }
}
