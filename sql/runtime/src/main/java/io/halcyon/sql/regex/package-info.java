/// PostgreSQL's advanced regular expressions. Java's engine is not used, because PostgreSQL chooses
/// the longest match rather than the first, and because matching must take time linear in the text,
/// even for an untrusted expression.
///
/// An expression is parsed to a tree and compiled to an automaton whose states are simulated in
/// parallel (Thompson 1968). If capture groups are requested, `Captures` divides the match by
/// running the automata of its parts forward and backward. Start with `Regex`.
@NullMarked
package io.halcyon.sql.regex;

import org.jspecify.annotations.NullMarked;
