"""The HTTP responses to the errors that a correct Django project can meet."""

from __future__ import annotations

from contextlib import suppress
from typing import Any

from django.http import HttpResponse, JsonResponse
from django.template import TemplateDoesNotExist, loader
from django.utils.translation import get_language

from .errors import TrancaError

TEMPLATE = "tranca/refusal.html"
RETRY_AFTER_S = 5

_BUSY = ("held", "timeout", "lockDelay", "deadlock", "queueFull")
_OUTAGE = ("unreachable", "sessionLost", "busy", "namespaceBusy", "database")
# The rest of a refusal's detail names sessions and servers, which a browser should not see.
_SHOWN = ("ticket", "url", "user", "sinceMs", "untilMs")

# For each kind of error: the status, and the message in English and in Portuguese.
_ANSWERS = {
    "license": (403, "You cannot get a license now.", "Você não pode obter uma licença agora."),
    "edited": (409, "{user} is editing this record.", "{user} está editando este registro."),
    "busy": (409, "This record is busy. Try again in a moment.", "Este registro está ocupado. Tente de novo em instantes."),
    "lost": (409, "You no longer have this record. Open it again.", "Você não está mais com este registro. Abra-o de novo."),
    "outage": (503, "The service is unavailable. Try again in a moment.", "O serviço está indisponível. Tente de novo em instantes."),
}


def response_to(request: Any, error: TrancaError) -> Any:
    """Returns None for an error that is a mistake of the program or of its configuration."""
    detail = getattr(error, "detail", None) or {}
    kind = _kind_of(error.code, detail)
    if kind is None:
        return None
    status, english, portuguese = _ANSWERS[kind]
    shown = {name: detail[name] for name in _SHOWN if name in detail}
    message = (portuguese if (get_language() or "").startswith("pt") else english).format(**shown)
    if "ticket" in shown:
        message += f" Ticket: {shown['ticket']}."
    response = _render(request, {"code": error.code, "message": message, **shown}, status)
    response["Cache-Control"] = "no-store"
    if kind == "outage":
        response["Retry-After"] = str(RETRY_AFTER_S)
    return response


def _kind_of(code: str, detail: dict[str, Any]) -> str | None:
    # Only the refusal of a license has this field. It has no ticket if the cluster keeps no refusals.
    if "cause" in detail:
        return "license"
    if code in _BUSY:
        return "edited" if "user" in detail and not detail.get("isSaving") else "busy"
    if code == "notHolder":
        return "lost"
    return "outage" if code in _OUTAGE else None


def _render(request: Any, refusal: dict[str, Any], status: int) -> Any:
    if "text/html" not in request.headers.get("Accept", ""):
        return JsonResponse(refusal, status=status)
    with suppress(TemplateDoesNotExist):
        return HttpResponse(loader.render_to_string(TEMPLATE, {"refusal": refusal}, request), status=status)
    text = " ".join(refusal[name] for name in ("message", "url") if name in refusal)
    return HttpResponse(text, "text/plain; charset=utf-8", status=status, headers={"X-Content-Type-Options": "nosniff"})
