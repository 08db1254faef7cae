/// Runs the production replicas of many peers in one thread and in virtual time, under faults.
@org.jspecify.annotations.NullMarked
package io.epmesh.simulator;
