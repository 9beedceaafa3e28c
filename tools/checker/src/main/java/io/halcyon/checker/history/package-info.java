/// The recorded history of a run (the clients' requests, the responses and their times) and its
/// file format. Independent of the checkers.
@NullMarked
package io.halcyon.checker.history;

import org.jspecify.annotations.NullMarked;
