package io.epmesh.bench;

/// A minimal Java program, the baseline for startup times.
final class Hello {
    private Hello() {}

    /// Prints a word.
    public static void main(String[] args) {
        System.out.println("hello");
    }
}
