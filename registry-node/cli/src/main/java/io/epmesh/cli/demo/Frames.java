package io.epmesh.cli.demo;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;

/// Messages with a 16-bit length prefix, as in EPMD requests and the distribution handshake.
final class Frames {
    private Frames() {}

    static byte[] read(Socket socket) throws IOException {
        socket.setSoTimeout((int) Sandbox.STEP_TIMEOUT.toMillis());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] message = new byte[in.readUnsignedShort()];
        in.readFully(message);
        return message;
    }

    static void write(Socket socket, byte[] message) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(2 + message.length);
        socket.getOutputStream().write(frame.putShort((short) message.length).put(message).array());
    }
}
