#!/usr/bin/perl
# Opens the EPMD port, then becomes the virtual machine, which takes over the sockets like those of
# a systemd socket unit (LISTEN_FDS). Clients that connect meanwhile wait in the kernel's queue.
#   hold-port.pl JAVA OPTION... -jar JAR start OPTION...
#
# The peer reads the configuration. This program only knows the simple cases. If a value is anything
# else, or a socket cannot be had, it opens none, and the peer opens its own or reports the error.
# LauncherTest compares the two.
use strict;

# Linux's numbers on the processors below. The module Socket has them too, but takes 10 ms to load.
my ($INET, $INET6, $STREAM, $NONBLOCK) = (2, 10, 1, 04000);
my ($SOL_SOCKET, $REUSEADDR, $IPPROTO_IPV6, $V6ONLY) = (1, 2, 41, 26);
my ($NO_SUCH_FAMILY, $NO_SUCH_ADDRESS) = (97, 99);

# Netty only takes over sockets with its native transport, which needs glibc and one of these two.
my @LOADERS = qw(/lib64/ld-linux-x86-64.so.2 /lib/ld-linux-aarch64.so.1);

# The first descriptor of LISTEN_FDS, and how many sockets the peer accepts.
my ($FIRST, $MOST) = (3, 16);

# As in EpmdServer.
my $BACKLOG = 4096;

sub give_up { die "unsure\n" }

# The options by name. One without a value is "true".
sub options {
    my %given;
    while (@_) {
        shift(@_) =~ /^--([a-z-]+)(?:=(.*))?$/s or give_up();
        my ($key, $value) = ($1, $2);
        $value = @_ && $_[0] !~ /^--/ ? shift(@_) : 'true' if !defined $value;
        give_up() if $key eq 'help' || $key eq 'version' || exists $given{$key};
        $given{$key} = $value;
    }
    return \%given;
}

# The values of a configuration file by key.
sub settings {
    my ($path) = @_;
    -f $path && open(my $file, '<', $path) or give_up();
    my %given;
    for (split /\r\n|\r|\n/, join('', <$file>)) {
        s/(^|[ \t])#.*//;
        next if /^[ \t]*$/;
        /^[ \t]*([a-z-]+)[ \t]*=[ \t]*([ -~]*?)[ \t]*$/ && !exists $given{$1} or give_up();
        $given{$1} = $2;
    }
    return \%given;
}

# The first that is set of: flag, variable, second variable, file. Undefined if none is.
sub value {
    my ($options, $settings, $key, $second) = @_;
    my $variable = 'EPMESH_' . uc($key =~ tr/-/_/r);
    return $options->{$key} // $ENV{$variable} // $ENV{$second // ''} // $settings->{$key};
}

# The restriction that the peer has kept in its data directory, as in SavedPort and HostFacts.
sub kept_addresses {
    my ($directory) = @_;
    my $state = $ENV{XDG_STATE_HOME} // '';
    $directory //= $< == 0         ? '/var/lib/epmesh'
                 : $state =~ m{^/} ? "$state/epmesh"
                 :                   (getpwuid($<))[7] . '/.local/state/epmesh';
    give_up() if $directory =~ /^$|^["'\s]/;
    open(my $file, '<', "$directory/epmd-address") or return 'all';
    return <$file> =~ s/\s+$//r;
}

# The addresses in a list, as bytes.
sub addresses {
    my ($list) = @_;
    $list =~ /^[0-9A-Fa-f.:,]+$/ or give_up();
    require Socket;
    my @all;
    for my $text (split /,/, $list, -1) {
        my $address = Socket::inet_pton($text =~ /:/ ? $INET6 : $INET, $text);
        # "All" of one family, and IPv4 written as IPv6, have their own rules.
        give_up() if !defined $address || $address =~ /^\0+$|^\0{10}\xff\xff/;
        push @all, $address;
    }
    return @all;
}

# A listening socket; none if the host does not have the address.
sub listener {
    my ($address, $port) = @_;
    my $six = length($address) == 16;
    my $place =
        $six ? pack('S n N a16 L', $INET6, $port, 0, $address, 0)
             : pack('S n a4 x8', $INET, $port, $address);
    my $socket;
    my $bound = socket($socket, $six ? $INET6 : $INET, $STREAM | $NONBLOCK, 0)
        && setsockopt($socket, $SOL_SOCKET, $REUSEADDR, 1)
        && (!$six || setsockopt($socket, $IPPROTO_IPV6, $V6ONLY, 0))
        && bind($socket, $place);
    return () if !$bound && ($! == $NO_SUCH_FAMILY || $! == $NO_SUCH_ADDRESS);
    $bound && listen($socket, $BACKLOG) or give_up();
    return $socket;
}

# The sockets that the command line, the environment and the file ask for.
sub listeners {
    my $options = options(@_);
    my $settings = exists $options->{config} ? settings($options->{config}) : {};
    my $port = value($options, $settings, 'epmd-port', 'ERL_EPMD_PORT') // 4369;
    my $list = value($options, $settings, 'epmd-address', 'ERL_EPMD_ADDRESS')
        // kept_addresses(value($options, $settings, 'data-dir'));
    $port =~ /^[1-9][0-9]{0,4}$/ && $port < 65536 or give_up();
    # A takeover looks for another epmd at the port, and would find this one.
    give_up() if (value($options, $settings, 'takeover') // 'false') !~ /^(false|no|off)$/i;
    if ($list eq 'all') {
        my @both = listener("\0" x 16, $port);
        return @both ? @both : listener("\0" x 4, $port);
    }
    # The mesh host has more addresses.
    give_up() if (value($options, $settings, 'mesh-host') // 'none') ne 'none';
    my @loopback = ("\x7f\0\0\1", "\0" x 15 . "\1");
    my @sockets = map { listener($_, $port) } @loopback;
    my %done = map { $_ => 1 } @loopback;
    for my $address (grep { !$done{$_}++ } addresses($list)) {
        push @sockets, listener($address, $port) || give_up();
    }
    return @sockets;
}

# Opens the sockets and announces them in the environment, or leaves everything as it was.
sub hold {
    give_up() if ($ENV{LISTEN_PID} // '') eq $$; # a service manager has already opened them
    $^F = $FIRST + $MOST; # they stay open in the virtual machine
    my @sockets = listeners(@_);
    my $last = $FIRST + $#sockets;
    # The caller may have passed on its own descriptors.
    @sockets && @sockets <= $MOST && fileno($sockets[-1]) == $last or give_up();
    @ENV{qw(LISTEN_FDS LISTEN_PID)} = (scalar @sockets, $$);
    delete $ENV{LISTEN_FDNAMES};
    return @sockets;
}

my ($jar) = grep { $ARGV[$_] eq '-jar' } 0 .. $#ARGV;
my @held = (grep { -e $_ } @LOADERS) ? eval { hold(@ARGV[$jar + 3 .. $#ARGV]) } : ();
exec { $ARGV[0] } @ARGV;
print STDERR "epmesh: cannot run $ARGV[0]: $!\n";
exit 127;
