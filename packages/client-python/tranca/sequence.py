"""Names one counter of a gapless sequence."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class Sequence:
    """The result of `Owner.sequence`: the counter from which an owner draws."""

    owner: str
    name: str
    company: str = ""
    branch: str = ""
    period: str | None = None
    spec: dict[str, Any] | None = None
    seed: str | None = None
    has_document: Callable[[Any, Any], bool] | None = None

    @property
    def fields(self) -> dict[str, Any]:
        """The fields with which a request names this counter."""
        scope = {"company": self.company, "branch": self.branch, "period": self.period}
        return {"owner": self.owner, "name": self.name, "scope": scope}

    def includes(self, entry: dict[str, Any]) -> bool:
        """Whether an entry of `sequence.inDoubt` belongs here. Without a period, all periods do.

        Blanks at the ends of company and branch do not count, as in the cluster.
        """
        scope = entry["scope"]
        return bool(
            entry["name"] == self.name
            and scope["company"].strip(" ") == self.company.strip(" ")
            and scope["branch"].strip(" ") == self.branch.strip(" ")
            and (not self.period or scope["period"] == self.period)
        )
