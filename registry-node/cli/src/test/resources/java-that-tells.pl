#!/usr/bin/perl
# Stands in for the virtual machine in tests of the launcher: prints each socket that was handed over
# to it as "ADDRESS PORT", then "ready", and ends with exit code 7 at the end of its standard input.
use strict;
use warnings;
use Socket qw(:all);

$| = 1;
my $count = ($ENV{LISTEN_PID} // '') eq $$ ? $ENV{LISTEN_FDS} : 0;
my @sockets;
for my $descriptor (3 .. 2 + $count) {
    open(my $socket, '+<&=', $descriptor) or die "descriptor $descriptor: $!";
    my $name = getsockname($socket);
    my $family = sockaddr_family($name);
    my ($port, $address) =
        $family == AF_INET6 ? unpack_sockaddr_in6($name) : unpack_sockaddr_in($name);
    print inet_ntop($family, $address), " $port\n";
    push @sockets, $socket; # which would be closed otherwise
}
print "ready\n";
1 while <STDIN>;
exit 7;
