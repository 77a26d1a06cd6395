import Escaping
import Estate
import Planning

/// A container's TCP port, and the port on the operator's machine that leads to it.
package struct ForwardedPort: Sendable, Equatable {
    let local: Int
    let remote: Int

    /// Parses `PORT` or `LOCAL:PORT`.
    package init(_ text: String) throws {
        guard let local = Names.port(text.bytes(before: ":")), let remote = Names.port(text.bytes(after: ":") ?? text)
        else {
            throw Failure(
                .invalid,
                "`\(text)` is not a valid port",
                next: "use PORT or LOCAL:PORT with numbers from 1 to 65535, such as 5432 or 15432:5432"
            )
        }
        self.local = local
        self.remote = remote
    }

    /// Builds the script that connects its standard streams to the port. It runs the host's Perl in the container's
    /// network namespace, so the image needs no tools.
    ///
    /// - Parameter isProbe: whether to disconnect at once.
    func script(for container: String, isProbe: Bool = false) -> String {
        let relay = Command("perl", ["-e", Self.relay, isProbe ? "probe" : "relay", "\(remote)", "127.0.0.1", "::1"])
        return """
            pid=$(docker inspect --format '{{.State.Pid}}' \(Quote.shell(container)) 2> /dev/null) && [ "$pid" != 0 ] ||
                { echo 'the container has stopped' >&2; exit 1; }
            LC_ALL=C exec nsenter -t "$pid" -n -S 65534 -G 65534 \(relay) $(nsenter -t "$pid" -n hostname -I)
            """
    }

    /// Connects to the first address that accepts, and copies data both ways until the server closes the connection.
    private static let relay = #"""
        use IO::Socket::IP;
        use Socket qw(IPPROTO_TCP TCP_NODELAY);
        my ($mode, $port, @addresses) = @ARGV;
        my $server;
        $server ||= IO::Socket::IP->new(PeerHost => $_, PeerPort => $port, GetAddrInfoFlags => 0, Timeout => 5) for @addresses;
        $server or die "nothing accepts connections on port $port of the container\n";
        exit if $mode eq "probe";
        setsockopt($server, IPPROTO_TCP, TCP_NODELAY, 1);
        $SIG{PIPE} = "IGNORE";
        sub copy {
          my ($from, $to) = @_;
          while (sysread($from, my $bytes, 65536)) {
            substr($bytes, 0, syswrite($to, $bytes) || return, "") while length $bytes;
          }
        }
        my $sender = fork // die "fork failed: $!\n";
        if (!$sender) { copy(\*STDIN, $server); shutdown($server, 1); exit }
        copy($server, \*STDOUT);
        kill "TERM", $sender;
        waitpid($sender, 0);
        """#
}
