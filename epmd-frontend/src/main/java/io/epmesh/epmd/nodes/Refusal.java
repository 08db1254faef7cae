package io.epmesh.epmd.nodes;

/// Why a claim of a name was refused.
public enum Refusal {
    /// Another node has the name, and did not release it while the claim waited.
    TAKEN("taken"),
    /// The server has as many names as it allows.
    FULL("too many registrations"),
    /// The claim comes from another host, and the quota of registrations for that host, or for all
    /// other hosts together, is used up.
    OVER_SHARE("too many registrations from there"),
    /// The claim comes from another host, which may not register here.
    NOT_ALLOWED("not allowed from there");

    private final String text;

    Refusal(String text) {
        this.text = text;
    }

    /// The reason as it appears in the log.
    @Override
    public String toString() {
        return text;
    }
}
