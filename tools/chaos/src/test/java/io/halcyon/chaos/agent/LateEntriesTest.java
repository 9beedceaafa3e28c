package io.halcyon.chaos.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LateEntriesTest {
  private static final RaftClientReply REPLY =
      RaftClientReply.newBuilder()
          .setClientId(ClientId.emptyClientId())
          .setServerId(RaftPeerId.valueOf("n1"))
          .setGroupId(RaftGroupId.emptyGroupId())
          .setSuccess()
          .build();

  @TempDir Path directory;

  private final List<String> log = new CopyOnWriteArrayList<>();
  private final List<CompletableFuture<RaftClientReply>> replies = new ArrayList<>();

  @Test
  void holdsUpTheEntriesOfATermInOrderWhileThoseOfALaterOnePass() throws IOException {
    Controls controls = Controls.open(directory.resolve("controls"));
    LateEntries entries = new LateEntries(controls);
    submit(entries, 0, 5, "of the system shard");
    submit(entries, 1, 5, "before");

    controls.holdEntriesOf(1);
    submit(entries, 1, 5, "late 1");
    submit(entries, 2, 5, "of another shard");
    submit(entries, 1, 5, "late 2");
    submit(entries, 1, 7, "of a later term");

    assertThat(log)
        .containsExactly("of the system shard", "before", "of another shard", "of a later term");
    assertThat(controls.entriesHeld()).isEqualTo(2);

    controls.holdEntriesOf(0);
    replies.forEach(CompletableFuture::join);
    assertThat(log).hasSize(6).endsWith("late 1", "late 2");
  }

  private void submit(LateEntries entries, long shard, long term, String entry) throws IOException {
    replies.add(
        entries.submit(
            shard,
            term,
            () -> {
              log.add(entry);
              return CompletableFuture.completedFuture(REPLY);
            }));
  }
}
