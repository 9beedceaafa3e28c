package io.halcyon.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.core.version.Finalization;
import io.halcyon.node.system.StateRecords;
import io.halcyon.node.testing.TestStates;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.EntryWriter;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

class LoggedStateTest {
  @SeededTest(runs = 10)
  void theNewestHeadFindsItsSnapshotInAnyOrder(RandomGenerator random) {
    ClusterState first = TestStates.withShards(3, Finalization.AFTER);
    var records = new StateRecords(first, first);
    ClusterState neverCommitted = TestStates.grown(first, 10_000);
    ClusterState second = TestStates.grown(first, 1);
    List<byte[]> entries =
        Arrays.asList(
            entry(1, StateRecords.NONE.writes(first)),
            entry(2, records.writes(neverCommitted)),
            entry(3, records.writes(second)));
    Collections.shuffle(entries, random);
    LoggedState logged = new LoggedState();

    entries.forEach(entry -> logged.add(new EntryReader(entry, 0, entry.length)));

    assertThat(logged.newest()).isEqualTo(second);
  }

  private static byte[] entry(long timestamp, Map<ByteString, ByteString> writes) {
    EntryWriter entry = new EntryWriter().begin(1);
    writes.forEach((key, value) ->
        entry.put(key.toByteArray(), timestamp, 0, value.toByteArray(), 0, value.size()));
    return entry.finish(timestamp, 0);
  }
}
