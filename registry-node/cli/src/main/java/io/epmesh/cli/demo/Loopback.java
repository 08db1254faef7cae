package io.epmesh.cli.demo;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/// The loopback interface. On Linux it has all of 127.0.0.0/8, on macOS only 127.0.0.1.
final class Loopback {
    private Loopback() {}

    /// Checks that this machine has the addresses.
    ///
    /// @throws DemoException with one command that adds all missing ones
    static void require(List<InetAddress> addresses) throws IOException, DemoException {
        List<String> missing = new ArrayList<>();
        for (InetAddress address : addresses) {
            try (Socket socket = new Socket()) {
                socket.bind(new InetSocketAddress(address, 0));
            } catch (BindException notOurs) {
                missing.add(address.getHostAddress());
            }
        }
        if (!missing.isEmpty()) {
            throw new DemoException(
                    "its hosts need more loopback addresses. This command adds them until the next"
                            + " reboot; then run the demo again:",
                    commandToAdd(missing));
        }
    }

    private static String commandToAdd(List<String> addresses) {
        String sudo = "root".equals(System.getProperty("user.name")) ? "" : "sudo ";
        String add =
                "Linux".equals(System.getProperty("os.name"))
                        ? "ip address add $a/32 dev lo"
                        : "ifconfig lo0 alias $a netmask 255.255.255.255";
        return "%ssh -c 'for a in %s; do %s; done'"
                .formatted(sudo, String.join(" ", addresses), add);
    }
}
