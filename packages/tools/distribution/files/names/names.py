"""Prints the public names of the Python client in the given folder, as src/last-manual/kinds.ts describes them."""

import dis
import importlib
import inspect
import pkgutil
import sys
from typing import Any
from unittest.mock import MagicMock

# The adapters import these, but take no public name from them.
FRAMEWORKS = """asgiref django django.conf django.contrib.auth.signals django.core.exceptions django.db django.http django.template
    django.utils.deprecation django.utils.module_loading django.utils.translation
    greenlet sqlalchemy sqlalchemy.engine sqlalchemy.orm sqlalchemy.util""".split()


def print_call(path: str, value: Any) -> None:
    print(f"{path}\t{value.__name__ if inspect.isclass(value) else ''}")
    if inspect.isfunction(value) or inspect.ismethod(value):
        signature = inspect.signature(value)
        print(f"{path}\t{signature.return_annotation}")
        for one in signature.parameters.values():
            if one.kind is one.KEYWORD_ONLY or one.default is not one.empty:
                print(path, one.name)


def print_class(kind: Any) -> None:
    for base in (one for one in kind.__mro__ if one.__module__.startswith("tranca")):
        names = [*vars(base), *inspect.get_annotations(base)]
        if inspect.isfunction(vars(base).get("__init__")):
            print_call(kind.__name__, base.__init__)
            names += [step.argval for step in dis.get_instructions(base.__init__) if step.opname == "STORE_ATTR"]
        for name in names:
            if not name.startswith("_"):
                print_call(f"{kind.__name__} {name}", getattr(kind, name, None))


sys.path.insert(0, sys.argv[1])
sys.modules.update({name: MagicMock() for name in FRAMEWORKS})
package = importlib.import_module("tranca")
for name in package.__all__:
    print_call(f"tranca {name}", getattr(package, name))
for found in pkgutil.walk_packages(package.__path__, "tranca."):
    module = importlib.import_module(found.name)
    for name, value in vars(module).items():
        if getattr(value, "__module__", None) != found.name and name not in getattr(module, "__all__", ()):
            continue
        if inspect.isclass(value):
            print_class(value)
        if "._" not in f"{found.name}.{name}":
            # Many calls have no annotations, so each class of a public module counts as the result of a taught call.
            print(f"{found.name}\ntranca\t{name}")
            print_call(f"{found.name} {name}", value)
