/// What a command is: its options and operands, its help, and its exit codes.
@NullMarked
package io.epmesh.cli.command;

import org.jspecify.annotations.NullMarked;
