"""Names one counter of a gapless sequence."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

# The owner (holder) name that the client sends when the program draws a number by sequence name, without naming an owner. The
# clients of all languages use this name.
NUMBERS_OWNER = "tranca.numbers"
_OPTIONS = ("company", "branch", "period", "spec", "seed", "has_document")


@dataclass(frozen=True)
class Sequence:
    """The result of `Owner.sequence`: the counter from which an owner draws."""

    owner: str
    name: str
    # The company, or None if the program has omitted it. The cluster refuses None if all counters of the sequence have a company.
    company: str | None = None
    branch: str | None = None
    period: str | None = None
    spec: dict[str, Any] | None = None
    seed: str | None = None
    has_document: Callable[[Any, Any], bool] | None = None
    # True if a draw without `spec` creates a missing sequence with the default definition.
    _has_default_spec: bool = False

    @property
    def _fields(self) -> dict[str, Any]:
        """The fields with which a request names this counter."""
        scope = {"company": _or_empty(self.company), "branch": _or_empty(self.branch), "period": self.period}
        return {"owner": self.owner, "name": self.name, "scope": scope}

    @property
    def _draw_fields(self) -> dict[str, Any]:
        """The fields of a request for a number. They also say what the program has left out."""
        spec = self.spec
        if isinstance(spec, dict) and spec.get("utcOffsetMinutes") is None:
            spec = {**spec, "lacksOffset": True}
        omitted = [part for part in ("company", "branch") if getattr(self, part) is None]
        return {**self._fields, "spec": spec, "seedIfAbsent": self.seed, "omitted": omitted}

    def _includes(self, entry: dict[str, Any]) -> bool:
        """Whether an entry of `sequence.inDoubt` belongs here. Without a period, all periods do.

        Blanks at the ends of company and branch do not count, as in the cluster.
        """
        scope = entry["scope"]
        return bool(
            entry["name"] == self.name
            and scope["company"].strip(" ") == _or_empty(self.company).strip(" ")
            and scope["branch"].strip(" ") == _or_empty(self.branch).strip(" ")
            and (not self.period or scope["period"] == self.period)
        )


def sequence_of(given: Sequence | str, options: dict[str, Any]) -> Sequence:
    """Returns the `Sequence` to draw a number from. `given` is either that object or the name of the sequence. `options` are
    those of `Owner.sequence`, and are allowed only with a name."""
    if isinstance(given, Sequence):
        if options:
            raise TypeError(f"{', '.join(options)}: given with a Sequence, expected in the call of owner.sequence")
        return given
    if not isinstance(given, str):
        raise TypeError(f"sequence: {given!r}, expected a name, or the result of owner.sequence")
    if unknown := [name for name in options if name not in _OPTIONS]:
        raise TypeError(f"{unknown[0]}: no such option of a draw, expected one of {', '.join(_OPTIONS)}")
    return Sequence(NUMBERS_OWNER, given, **options, _has_default_spec=options.get("spec") is None)


def _or_empty(part: str | None) -> str:
    return "" if part is None else part
