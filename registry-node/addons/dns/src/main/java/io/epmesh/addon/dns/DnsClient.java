package io.epmesh.addon.dns;

import io.epmesh.core.lookup.DomainNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.DnsRecordType;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;

/// Asks one name server, with a new socket for each query. All methods block.
public record DnsClient(InetSocketAddress server, int timeoutMillis) {
    static final int TIMEOUT_MILLIS = 2_000;

    public DnsClient(InetSocketAddress server) {
        this(server, TIMEOUT_MILLIS);
    }

    /// {@return whether a name is in `epmesh.internal`, the DNS zone for node discovery}
    public static boolean isInMeshZone(String name) {
        return DomainNames.isInMeshZone(DomainNames.lower(name));
    }

    /// {@return the IPv4 addresses of a host, or else its IPv6 addresses; none if it is unknown}
    ///
    /// @throws IOException if the server does not answer
    public List<InetAddress> resolve(String host) throws IOException {
        if (!DomainNames.isValid(host)) {
            return List.of();
        }
        List<InetAddress> v4 = addresses(DnsCodec.newQuery(host, DnsRecordType.A));
        return v4.isEmpty() ? addresses(DnsCodec.newQuery(host, DnsRecordType.AAAA)) : v4;
    }

    private List<InetAddress> addresses(Query query) throws IOException {
        return DnsCodec.addresses(exchange(query, Query.Transport.UDP), query);
    }

    /// Sends a query and returns the response, both unmodified.
    ByteBuf exchange(Query query, Query.Transport transport) throws IOException {
        byte[] message = ByteBufUtil.getBytes(query.message());
        ByteBuf response =
                switch (transport) {
                    case UDP -> byUdp(message);
                    case TCP -> byTcp(message);
                };
        if (!DnsCodec.isResponse(response, query)) {
            throw new IOException("%s sent no response to the query".formatted(server));
        }
        return response;
    }

    private ByteBuf byUdp(byte[] message) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(server);
            socket.setSoTimeout(timeoutMillis);
            socket.send(new DatagramPacket(message, message.length));
            byte[] buffer = new byte[DnsCodec.MAX_MESSAGE_BYTES];
            DatagramPacket response = new DatagramPacket(buffer, buffer.length);
            socket.receive(response);
            return Unpooled.copiedBuffer(buffer, 0, response.getLength());
        }
    }

    private ByteBuf byTcp(byte[] message) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(server, timeoutMillis);
            socket.setSoTimeout(timeoutMillis);
            socket.getOutputStream()
                    .write(
                            ByteBufUtil.getBytes(
                                    Unpooled.buffer()
                                            .writeShort(message.length)
                                            .writeBytes(message)));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] response = new byte[in.readUnsignedShort()];
            in.readFully(response);
            return Unpooled.wrappedBuffer(response);
        }
    }
}
