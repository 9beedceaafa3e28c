package io.halcyon.txn.participant;

import io.halcyon.txn.record.Key;
import java.util.Collection;

/// A callback that wakes the calls that wait for locks on the given keys.
interface UnlockListener {
  void onUnlocked(ParticipantStep step, Collection<Key> keys);
}
