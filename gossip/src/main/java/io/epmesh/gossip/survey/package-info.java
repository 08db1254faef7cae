/// The results of a survey, which compares the state of other peers with this one's.
@NullMarked
package io.epmesh.gossip.survey;

import org.jspecify.annotations.NullMarked;
