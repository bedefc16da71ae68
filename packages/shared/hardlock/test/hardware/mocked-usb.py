"""A machine's USB as umockdev mocks it, for mocked-usb.ts.

Says where the mocked /sys and /dev are, then passes on what programs ask of its keys:

    out   root PATH | done | get N | set N HEX     N: the key's number
    in    plug N | unplug N | answer N HEX | refuse N | end
"""

import sys

import gi

gi.require_version("UMockdev", "1.0")
from gi.repository import GLib, UMockdev  # noqa: E402

# hidraw.h. A report has 8 bytes behind its number.
DESCRIPTOR_SIZE = 0x80044801
GET_DESCRIPTOR = 0x90044802
SET_FEATURE = 0xC0094806
GET_FEATURE = 0xC0094807
ENODEV = 19

DESCRIPTOR = bytes.fromhex(sys.argv[1])

testbed = UMockdev.Testbed.new()
loop = GLib.MainLoop()
devices = {}
waiting = {}


def say(*words):
    print(*words, flush=True)


def plug(number):
    parent = f"/devices/virtual/misc/uhid/0003:1050:0407.{number:04X}"
    testbed.add_from_string(
        f"P: {parent}\n"
        "E: SUBSYSTEM=hid\n"
        "E: HID_ID=0003:00001050:00000407\n"
        "E: HID_NAME=Yubico YubiKey\n"
        "E: HID_UNIQ=\n"
        f"E: HID_PHYS=mocked-{number}\n"
        f"H: report_descriptor={DESCRIPTOR.hex()}\n"
        "\n"
        f"P: {parent}/hidraw/hidraw{number}\n"
        f"N: hidraw{number}\n"
        "E: SUBSYSTEM=hidraw\n"
        f"E: DEVNAME=/dev/hidraw{number}\n"
        "L: device=../..\n"
    )
    handler = UMockdev.IoctlBase()
    handler.connect("handle-ioctl", lambda _, client: asked(number, client))
    testbed.attach_ioctl(f"/dev/hidraw{number}", handler)
    devices[number] = (parent, handler)


def unplug(number):
    # Whoever has it open may still ask, and is refused by mocked-usb.ts.
    parent, _ = devices[number]
    testbed.remove_device(f"/sys{parent}/hidraw/hidraw{number}")
    testbed.remove_device(f"/sys{parent}")


def asked(number, client):
    request = client.get_request() & 0xFFFFFFFF
    size = len(DESCRIPTOR).to_bytes(4, "little")
    if request == DESCRIPTOR_SIZE:
        client.get_arg().resolve(0, 4).update(0, size)
        client.complete(0, 0)
        return True
    if request == GET_DESCRIPTOR:
        client.get_arg().resolve(0, 4 + len(DESCRIPTOR)).update(0, size + DESCRIPTOR)
        client.complete(0, 0)
        return True
    if request not in (SET_FEATURE, GET_FEATURE):
        return False
    data = client.get_arg().resolve(0, 9)
    waiting[number] = (client, data)
    if request == GET_FEATURE:
        say("get", number)
    else:
        say("set", number, bytes(data.retrieve())[1:].hex())
    return True


def told(source, _):
    line = source.readline()
    word, *rest = line.split() or ["end"]
    number = int(rest[0]) if rest else None
    if word == "end":
        loop.quit()
    elif word == "plug":
        plug(number)
        say("done")
    elif word == "unplug":
        unplug(number)
        say("done")
    elif number in waiting:
        client, data = waiting.pop(number)
        if word == "refuse":
            client.complete(-1, ENODEV)
        else:
            if len(rest) > 1:
                data.update(0, bytes([0]) + bytes.fromhex(rest[1]))
            client.complete(9, 0)
    return True


say("root", testbed.get_root_dir())
GLib.io_add_watch(sys.stdin, GLib.IO_IN | GLib.IO_HUP, told)
loop.run()
