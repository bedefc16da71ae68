"""Counts the cores of this machine, for products that are licensed by cores."""

import os
import platform
import re

from .errors import TrancaError

# The package `tranca` exports the public names of this module.
__all__: "list[str]" = []

# What containers leave behind. Such a process sees the whole machine, whatever share of it is its own.
_CONTAINER_MARKS = (".dockerenv", "run/.containerenv", "run/systemd/container")
_X86 = re.compile(r"x86([-_]64)?|x64|amd64|ia32|i[3-6]86|i86pc", re.IGNORECASE)


def count_cores(root="/"):
    """Returns (cores, counted): physical cores of all processors, and how they were counted.

        cores, counted = count_cores()
        owner.license(4091, host=socket.gethostname(), units=cores, about={"counted": counted})

    Hyper-Threading adds none. Raises TrancaError `coresUnknown` in a container, and on systems other than Linux: there the
    caller must know the number.
    """
    for mark in _CONTAINER_MARKS:
        if os.path.exists(os.path.join(root, mark)):
            raise _unknown(f"this is a container (/{mark})")
    folder = os.path.join(root, "sys/devices/system/cpu")
    processors, cores = set(), set()
    try:
        for name in os.listdir(folder):
            topology = os.path.join(folder, name, "topology")
            # A processor that is switched off has no topology.
            if re.fullmatch(r"cpu\d+", name) and os.path.exists(topology):
                processors.add(_read(topology, "physical_package_id"))
                # Threads of one core have the same list of siblings.
                cores.add(_read(topology, "thread_siblings_list"))
    except OSError as error:
        raise _unknown(str(error)) from error
    if not cores:
        raise _unknown(f"{folder} shows no processor")
    return len(cores), f"linux: {len(cores)} cores in {len(processors)} processors"


def processor_feature(cores: int, architecture: str = "") -> str:
    """The feature for the kind of processor license that fits a machine: one core, several x86 cores, or several others.

        cores, counted = count_cores()
        owner.license(processor_feature(cores), host=socket.gethostname(), units=cores, about={"counted": counted})

    `architecture` is as `uname -m` or Windows name it; the default is that of this machine.
    """
    if not isinstance(cores, int) or cores < 1:
        raise TrancaError("invalid", f"cores is {cores!r}, expected a whole number above 0")
    if cores == 1:
        return "processor.single"
    return "processor.x86" if _X86.fullmatch(architecture or platform.machine()) else "processor.other"


def _read(folder, name):
    with open(os.path.join(folder, name), encoding="ascii") as file:
        return file.read().strip()


def _unknown(why):
    return TrancaError("coresUnknown", f"cannot count the cores: {why}; say how many there are")
