/// Acceptance tests with releases of Mix and rebar3, RabbitMQ, ejabberd and CouchDB.
@NullMarked
package io.epmesh.chaos.applications;

import org.jspecify.annotations.NullMarked;
