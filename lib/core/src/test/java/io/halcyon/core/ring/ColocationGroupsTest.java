package io.halcyon.core.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.StoredKey;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ColocationGroupsTest {
  @Test
  void theTokensArePartOfTheStoredFormat() {
    assertThat(IntStream.of(0, 5, 255).mapToObj(ColocationGroups::token))
        .containsExactly(-6318563400105153067L, 5132156388774454839L, -6817383949271932895L);
    assertThat(IntStream.range(0, ColocationGroups.COUNT).mapToObj(ColocationGroups::token))
        .doesNotHaveDuplicates()
        .allMatch(token -> PlacementGroups.ofToken(token) == PlacementGroups.UNPINNED);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 15, 16, 255})
  void allKeysAndRangesOfAGroupHaveItsToken(int group) {
    int first = StoredKey.firstColocatedStorageId(group);
    int last = first + StoredKey.COLOCATION_GROUP_STORAGE_IDS - 1;
    long token = ColocationGroups.token(group);

    for (int storage : new int[] {first, last}) {
      byte[] prefix = new KeyEncoder().tablePrefix(storage, 0xFFFF).toBytes();
      byte[] key = key(storage).distributedBy(0, 4).toBytes();
      assertThat(StoredKey.token(key)).isEqualTo(token);
      assertThat(StoredKey.partToken(prefix, new byte[] {1})).isEqualTo(token);
      assertThat(StoredKey.colocationGroupOfRange(prefix, StoredKey.prefixEnd(prefix)))
          .isEqualTo(group);
      assertThat(StoredKey.token(key(1).distributedBy(StoredKey.routingPart(key)).toBytes()))
          .isEqualTo(token);
    }
    assertThat(StoredKey.colocationGroupOfRange(key(last).toBytes(), key(last + 1).toBytes()))
        .isEqualTo(ColocationGroups.NONE);
    assertThat(StoredKey.colocationGroupOfRange(key(first - 1).toBytes(), key(first).toBytes()))
        .isEqualTo(ColocationGroups.NONE);
    assertThat(StoredKey.colocationGroupOfRange(key(first).toBytes(), null))
        .isEqualTo(ColocationGroups.NONE);
  }

  private static KeyEncoder key(int storage) {
    return new KeyEncoder().tablePrefix(storage, 1).appendInt4(7, KeyOrder.ASC_NULLS_LAST);
  }
}
