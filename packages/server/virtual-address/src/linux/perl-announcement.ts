/**
 * Sends one announcement: a gratuitous ARP request (RFC 5227, section 3), or an unsolicited neighbor advertisement
 * (RFC 4861, section 7.2.6). Node has no raw sockets. Every Debian and Ubuntu has this much of Perl (perl-base).
 * Its arguments are the interface and the address; the numbers are those of Linux.
 */
export const perlAnnouncement = String.raw`
use Socket qw(AF_INET AF_INET6 SOCK_DGRAM SOCK_RAW inet_pton pack_sockaddr_in6);
use constant { AF_PACKET => 17, ARP => 0x806, IPV6 => 41, ICMPV6 => 58, MULTICAST_HOPS => 18 };
use constant { GET_INDEX => 0x8933, GET_HARDWARE => 0x8927 };
my ($device, $address) = @ARGV;
my $v6 = $address =~ /:/;
socket(my $socket, $v6 ? AF_INET6 : AF_PACKET, $v6 ? SOCK_RAW : SOCK_DGRAM, $v6 ? ICMPV6 : 0) or die "socket: $!\n";
sub ask {
  my $request = pack('Z16 x24', $device);
  ioctl($socket, $_[0], $request) or die "$device: $!\n";
  return unpack("x16 $_[1]", $request);
}
my ($index, $hardware) = (ask(GET_INDEX, 'i'), ask(GET_HARDWARE, 'x2 a6'));
my $own = inet_pton($v6 ? AF_INET6 : AF_INET, $address);
my ($packet, $to);
if ($v6) {
  setsockopt($socket, IPV6, MULTICAST_HOPS, 255) or die "hop limit: $!\n";
  $packet = pack('C x3 C x3 a16 C C a6', 136, 0x20, $own, 2, 1, $hardware);
  $to = pack_sockaddr_in6(0, inet_pton(AF_INET6, 'ff02::1'), $index);
} else {
  $packet = pack('n n C C n a6 a4 x6 a4', 1, 0x800, 6, 4, 1, $hardware, $own, $own);
  $to = pack('S n i x3 C a8', AF_PACKET, ARP, $index, 6, "\xff" x 6);
}
send($socket, $packet, 0, $to) or die "send: $!\n";
`
