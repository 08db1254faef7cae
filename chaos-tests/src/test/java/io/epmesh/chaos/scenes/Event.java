package io.epmesh.chaos.scenes;

/// What happens in a [NameScene] before a round of calls.
enum Event {
    START("the hosts start"),
    SILENT_START("the hosts start with silent name servers"),
    NAMES_MOVE("the name servers change their answers"),
    NAMES_VANISH("the name servers forget all names"),
    NAME_SERVERS_END("the name servers end"),

    /// The hosts keep their addresses in the VPN, but lose their routes into it.
    VPN_ENDS("the VPN ends together with the name servers"),
    SILENCE("the name servers stop answering"),

    /// The nodes of h2 end, and then its peer.
    SHUTDOWN("h2 shuts down"),
    LONG_OUTAGE("h2 stays down"),
    BOOT("h2 boots");

    private final String words;

    Event(String words) {
        this.words = words;
    }

    /// Whether the name servers give no address from this event on.
    boolean endsAnswers() {
        return switch (this) {
            case SILENT_START, NAMES_VANISH, NAME_SERVERS_END, VPN_ENDS, SILENCE -> true;
            case START, NAMES_MOVE, SHUTDOWN, LONG_OUTAGE, BOOT -> false;
        };
    }

    @Override
    public String toString() {
        return words;
    }
}
