"""MessagePack, as far as the protocol needs it: no extension types, and text for the keys of maps."""

import struct

DEPTH_MAX = 32
# The range, the first byte and the form of each integer, the shortest first.
_INTEGERS = [(0, 1 << (8 << at), 0xCC + at, ">B" + form) for at, form in enumerate("BHIQ")]
_INTEGERS += [(-(1 << ((8 << at) - 1)), 0, 0xD0 + at, ">B" + form) for at, form in enumerate("bhiq")]


def pack(value):
    """One plain value as MessagePack, in its shortest form."""
    out = bytearray()
    _pack(out, value)
    return bytes(out)


def _pack(out, value):
    if type(value) is str and len(value) < 32 and value.isascii():
        out.append(0xA0 | len(value))
        out += value.encode()
    elif isinstance(value, (list, tuple)):
        _pack_array(out, value)
    elif value is None:
        out.append(0xC0)
    elif value is True or value is False:
        out.append(0xC3 if value else 0xC2)
    elif isinstance(value, int):
        _pack_integer(out, value)
    elif isinstance(value, float):
        out += struct.pack(">Bd", 0xCB, value)
    elif isinstance(value, str):
        data = value.encode("utf-8")
        _pack_head(out, len(data), (0xA0, 32), (0xD9, 0xDA, 0xDB))
        out += data
    elif isinstance(value, (bytes, bytearray)):
        _pack_head(out, len(value), None, (0xC4, 0xC5, 0xC6))
        out += value
    elif isinstance(value, dict):
        _pack_head(out, len(value), (0x80, 16), (None, 0xDE, 0xDF))
        for key, item in value.items():
            _pack(out, key)
            _pack(out, item)
    else:
        raise TypeError(f"not a plain value: {type(value).__name__}")


def _pack_array(out, items):
    if len(items) < 16:
        out.append(0x90 | len(items))
    else:
        _pack_head(out, len(items), None, (None, 0xDC, 0xDD))
    for item in items:
        # Most fields of a request are absent, numbers or short texts. They are packed here, which saves a call.
        if item is None:
            out.append(0xC0)
        elif type(item) is str and len(item) < 32 and item.isascii():
            out.append(0xA0 | len(item))
            out += item.encode()
        elif type(item) is int:
            _pack_integer(out, item)
        else:
            _pack(out, item)


def _pack_integer(out, value):
    if -32 <= value < 128:
        out.append(value & 0xFF)
        return
    for low, high, head, form in _INTEGERS:
        if low <= value < high:
            out += struct.pack(form, head, value)
            return
    raise OverflowError(f"{value} does not fit into 64 bits")


def _pack_head(out, size, short, long):
    if short is not None and size < short[1]:
        out.append(short[0] | size)
    elif long[0] is not None and size < 256:
        out += bytes((long[0], size))
    elif size < 65_536:
        out += struct.pack(">BH", long[1], size)
    else:
        out += struct.pack(">BI", long[2], size)


def unpack(data):
    """The one plain value that the bytes are; ValueError if they are not exactly that."""
    value, end = _unpack(data, 0, 0)
    if end != len(data):
        raise ValueError(f"{len(data) - end} bytes more than one value")
    return value


_NUMBERS = {0xCA: ">f", 0xCB: ">d", 0xCC: ">B", 0xCD: ">H", 0xCE: ">I", 0xCF: ">Q"}
_NUMBERS.update({0xD0: ">b", 0xD1: ">h", 0xD2: ">i", 0xD3: ">q"})
_CONSTANTS = {0xC0: None, 0xC2: False, 0xC3: True}
_SIZES = {0xC4: ">B", 0xC5: ">H", 0xC6: ">I", 0xD9: ">B", 0xDA: ">H", 0xDB: ">I"}
_SIZES.update({0xDC: ">H", 0xDD: ">I", 0xDE: ">H", 0xDF: ">I"})


def _take(data, at, size):
    if size > len(data) - at:
        raise ValueError("cut off")
    return data[at : at + size]


def _unpack(data, at, depth):
    if depth > DEPTH_MAX:
        raise ValueError("nested too deeply")
    if at >= len(data):
        raise ValueError("cut off")
    head = data[at]
    at += 1
    if head < 0x80:
        return head, at
    if head >= 0xE0:
        return head - 256, at
    if head in _CONSTANTS:
        return _CONSTANTS[head], at
    if head in _NUMBERS:
        form = _NUMBERS[head]
        size = struct.calcsize(form)
        return struct.unpack(form, _take(data, at, size))[0], at + size
    if head in _SIZES:
        form = _SIZES[head]
        width = struct.calcsize(form)
        size = struct.unpack(form, _take(data, at, width))[0]
        at += width
    elif head < 0x90:
        size, head = head & 0x0F, 0xDE
    elif head < 0xA0:
        size, head = head & 0x0F, 0xDC
    elif head < 0xC0:
        size, head = head & 0x1F, 0xD9
    else:
        raise ValueError(f"a byte 0x{head:02x}: extension types are not used")
    if head <= 0xC6:
        return bytes(_take(data, at, size)), at + size
    if head <= 0xDB:
        return bytes(_take(data, at, size)).decode("utf-8"), at + size
    if size > len(data) - at:
        raise ValueError("cut off")
    if head <= 0xDD:
        items = []
        for _ in range(size):
            item, at = _unpack(data, at, depth + 1)
            items.append(item)
        return items, at
    pairs = {}
    for _ in range(size):
        key, at = _unpack(data, at, depth + 1)
        if not isinstance(key, str):
            raise ValueError("a key that is not text")
        pairs[key], at = _unpack(data, at, depth + 1)
    return pairs, at
