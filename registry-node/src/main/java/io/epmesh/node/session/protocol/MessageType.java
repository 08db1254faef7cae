package io.epmesh.node.session.protocol;

/// Type numbers of frames. An answer's type is its request's type plus [#ANSWER].
public final class MessageType {
    static final int NAMES = 1;
    public static final int LOOKUP = 2;
    static final int PEERS = 3;
    static final int MAPPINGS = 4;
    static final int ADD_MAPPING = 5;
    public static final int REMOVE_MAPPING = 6;
    static final int STATUS = 7;
    static final int FORGET = 8;
    static final int LEAVE = 9;
    static final int CONFIG = 10;
    static final int PING = 11;
    static final int OVERRIDE_MAPPING = 12;
    public static final int READINESS = 13;
    static final int ADD_LATE = 14;
    static final int REMOVE_LATE = 15;
    static final int RESERVATION = 16;
    static final int CHECK_MAPPING = 17;
    static final int WATCH = 32;
    static final int UNWATCH = 33;
    static final int EVENTS = 34;
    static final int REGISTER = 40;
    static final int STOPPING = 41;
    static final int CONFIGURATION_PROBLEMS = 42;
    static final int CUT = 48;
    static final int FIX = 49;
    static final int SLOW = 50;
    static final int CABLES = 51;
    public static final int ROUTE = 52;
    public static final int CONNECT = 53;
    static final int PARTITION = 54;
    static final int FIX_RULE = 55;

    static final int ANSWER = 128;
    public static final int WELCOME = 128;
    static final int LEFT = 252;
    static final int STOP_QUERY = 253;
    static final int WARNING = 254;
    public static final int ERROR = 255;

    private MessageType() {}
}
