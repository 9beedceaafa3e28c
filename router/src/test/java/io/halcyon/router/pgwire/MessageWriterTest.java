package io.halcyon.router.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import org.junit.jupiter.api.Test;

class MessageWriterTest {
  @Test
  void aRowThatHasFailedHalfWayIsNotSentBeforeTheError() {
    ByteArrayOutputStream sent = new ByteArrayOutputStream();
    MessageWriter writer = new MessageWriter(sent);
    writer.begin('2').end();
    var _ = writer.begin('D').int16(2).int32(1).int8('a');
    writer.begin('E').int8(0).end();
    writer.flush();
    assertThat(sent.toByteArray()).containsExactly('2', 0, 0, 0, 4, 'E', 0, 0, 0, 5, 0);
  }
}
