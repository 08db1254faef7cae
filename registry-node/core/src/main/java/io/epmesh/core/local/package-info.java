/// This host's nodes: their registrations, their full names, and who may ask or register.
@NullMarked
package io.epmesh.core.local;

import org.jspecify.annotations.NullMarked;
