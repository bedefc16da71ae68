"""The times and sizes with which numbers are settled."""

POLL_S = 2.0
FIRST_PRUNE_S = 3_600.0
PRUNE_S = 86_400.0
# The time limit for a statement of the pruning, whose first statement reads the whole table.
PRUNE_LIMIT_MS = 60_000
# The longest wait of a caller for its numbers, and for one step of the settler. A step may need the caller's own connection.
SETTLE_S = 5.0
STEP_S = 1.0
# A caller that knows its result waits only this long for the settler to get a connection.
LEASE_S = 0.1
# A draw waits at most this long for the numbers that its process has just rolled back.
RETURN_S = 0.5
# The number of suspicious rollbacks of one number after which draws no longer wait for it. A stored document may have it.
SUSPICIOUS_MAX = 3
# Reported commits wait this long for others, so that one statement finds the rows of many.
GATHER_S = 0.1
# A caller waits this long for the answer of the cluster. The request goes on after that.
ANSWER_S = 2.0
# The settler gives its connection back after this time.
BATCH_S = 0.2
# A number that is handed over just before its COMMIT is tried again after these pauses. Then the rounds find it.
RETRY_S = (0.02, 0.1, 0.5, 2.0)
PAGE_SIZE = 1_000
QUEUE_MAX = 10_000
ROUND_MAX = 100_000
# In one round, a holder with this many open numbers is passed over, so that it delays no other.
HOLDER_PENDING_MAX = 50
