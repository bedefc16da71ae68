"""Tryton on Tranca: strict sequences, a license unit for each signed-in user, and one lock for scheduled tasks."""

from trytond.pool import Pool

from . import cron, sequence, user


def register() -> None:
    Pool.register(cron.Cron, sequence.SequenceStrict, user.Session, user.User, module="tranca", type_="model")
