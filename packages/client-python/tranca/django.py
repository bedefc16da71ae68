"""Tranca in a Django project: the connector of the setting `TRANCA`, a seat for each signed-in user, locks around views, and
numbers inside transactions. docs/django.md is the guide."""

from ._django_middleware import TrancaMiddleware, seat_exempt
from ._django_numbers import check, draw, draw_many, open_numbers
from ._django_settings import connector
from ._django_views import editing, lease_of, locked

__all__ = ["TrancaMiddleware", "check", "connector", "draw", "draw_many", "editing", "lease_of", "locked", "open_numbers", "seat_exempt"]
