package io.epmesh.gossip.stack;

import io.epmesh.base.system.OwnAddresses;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.net.Socket;
import org.jgroups.util.DefaultSocketFactory;
import org.jgroups.util.SocketFactory;
import org.jspecify.annotations.Nullable;

/// JGroups' socket factory for `TCP` and `TUNNEL`. It hands out the two kinds of socket that they
/// use, which speak the mesh's TLS. Without `insecure-gossip` it refuses all other kinds. It is a
/// proxy so that this also holds for the kinds that a later JGroups adds.
///
/// @param plain handles all other calls
record StackSocketFactory(StackSockets sockets, StackSettings settings, SocketFactory plain)
        implements InvocationHandler {
    /// The service name of a UDP socket that `TUNNEL` opens only to get a unique port number.
    /// `TUNNEL` never reads from it.
    private static final String TUNNEL_NUMBER = "jgroups.tunnel.ucast_sock";

    static SocketFactory of(StackSockets sockets, StackSettings settings) {
        return (SocketFactory)
                Proxy.newProxyInstance(
                        SocketFactory.class.getClassLoader(),
                        new Class<?>[] {SocketFactory.class},
                        new StackSocketFactory(sockets, settings, new DefaultSocketFactory()));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments)
            throws Throwable {
        if (method.getName().startsWith("create")) {
            Class<?> kind = method.getReturnType();
            if (kind == Socket.class && arguments.length == 1) {
                return new StackSocket(sockets);
            } else if (kind == ServerSocket.class && arguments.length == 1) {
                return sockets.newPort();
            } else if (TUNNEL_NUMBER.equals(arguments[0])) {
                return new DatagramSocket(0, OwnAddresses.loopback());
            } else if (!settings.insecure()) {
                throw AllowedProtocols.bypassing(
                        "the socket " + arguments[0], "remove its protocol from the stack");
            }
        }
        try {
            return method.invoke(plain, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
