/// The `epmesh` command line, which starts a peer or sends requests to a running one. This package
/// holds the table of commands, and `help`, `completion` and `version`. The other commands are in
/// subpackages that follow the topics of the help, and build on `command`, `terminal` and
/// `session`.
@NullMarked
package io.epmesh.cli;

import org.jspecify.annotations.NullMarked;
