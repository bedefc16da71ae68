"""The times and sizes with which only this library settles numbers. `_tuning` has those of all libraries."""

# The time limit for a statement of the pruning, whose first statement reads the whole table.
PRUNE_LIMIT_MS = 60_000
# A caller waits this long for the answer of the cluster. The request goes on after that.
ANSWER_S = 2.0
# A number that is handed over just before its COMMIT is tried again after these pauses. Then the rounds find it.
RETRY_S = (0.02, 0.1, 0.5, 2.0)
ROUND_MAX = 100_000
