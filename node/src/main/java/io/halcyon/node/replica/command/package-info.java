/// Writes outside transactions: parsing, evaluation into effects, and their stored outcomes. Knows
/// nothing of leadership, queues or the log. Start reading at {@link
/// io.halcyon.node.replica.command.Command}, then {@link
/// io.halcyon.node.replica.command.Evaluator}.
@NullMarked
package io.halcyon.node.replica.command;

import org.jspecify.annotations.NullMarked;
