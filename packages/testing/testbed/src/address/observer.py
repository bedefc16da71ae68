"""Asks every 20 ms who has an address (ARP, or neighbor discovery for IPv6), and writes each answer: a line `MS HARDWARE`,
by the monotonic clock."""

import select
import socket
import struct
import sys
import time

INTERVAL_S = 0.02
ARP = 0x0806
# Linux tells with each frame when it came (SO_TIMESTAMPNS): this process may read it much later on a busy machine.
TIMESTAMP = 35


def arrival_ms(ancillary):
    for level, kind, data in ancillary:
        if level == socket.SOL_SOCKET and kind == TIMESTAMP:
            seconds, nanoseconds = struct.unpack("qq", data[:16])
            ago_s = time.time() - (seconds + nanoseconds / 1e9)
            return (time.monotonic() - ago_s) * 1000
    return time.monotonic() * 1000


class Arp:
    """RFC 826."""

    def __init__(self, interface, own, wanted):
        self.line = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ARP))
        self.line.bind((interface, ARP))
        hardware = self.line.getsockname()[4]
        self.target = socket.inet_aton(wanted)
        self.question = b"\xff" * 6 + hardware + struct.pack(">HHHBBH", ARP, 1, 0x0800, 6, 4, 1)
        self.question += hardware + socket.inet_aton(own) + b"\x00" * 6 + self.target

    def ask(self):
        self.line.send(self.question)

    def owner(self, frame):
        if len(frame) >= 42 and frame[20:22] == b"\x00\x02" and frame[28:32] == self.target:
            return frame[22:28]
        return None


class NeighborDiscovery:
    """RFC 4861, sections 4.3 and 4.4."""

    def __init__(self, interface, own, wanted):
        self.line = socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6)
        self.line.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
        number = socket.if_nametoindex(interface)
        self.line.bind((own, 0, 0, number))
        with open(f"/sys/class/net/{interface}/address", encoding="ascii") as file:
            hardware = bytes.fromhex(file.read().strip().replace(":", ""))
        self.target = socket.inet_pton(socket.AF_INET6, wanted)
        self.question = struct.pack(">BBHI", 135, 0, 0, 0) + self.target + b"\x01\x01" + hardware
        # All hosts whose addresses end like this one listen there.
        group = bytes.fromhex("ff0200000000000000000001ff") + self.target[13:]
        self.group = (socket.inet_ntop(socket.AF_INET6, group), 0, 0, number)

    def ask(self):
        self.line.sendto(self.question, self.group)

    def owner(self, message):
        if len(message) >= 32 and message[0] == 136 and message[8:24] == self.target and message[24] == 2:
            return message[26:32]
        return None


def main(interface, own, wanted):
    network = (NeighborDiscovery if ":" in wanted else Arp)(interface, own, wanted)
    network.line.setsockopt(socket.SOL_SOCKET, TIMESTAMP, 1)
    next_s = time.monotonic()
    while True:
        now = time.monotonic()
        if now >= next_s:
            network.ask()
            next_s = max(next_s + INTERVAL_S, now)
        ready, _, _ = select.select([network.line], [], [], max(0, next_s - time.monotonic()))
        if not ready:
            continue
        frame, ancillary, _, _ = network.line.recvmsg(2048, 64)
        owner = network.owner(frame)
        if owner is not None:
            print(f"{arrival_ms(ancillary):.1f} {owner.hex(':')}", flush=True)


main(*sys.argv[1:])
