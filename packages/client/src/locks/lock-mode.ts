// The mode of a lock grant. A release request includes the mode, because an owner's grants of one lock may have the
// same token but different modes. The cluster needs to know which was released, to decide whether the lock stays
// exclusive.

type Mode = 'exclusive' | 'shared'

/** Returns the lock names that a request asks for in exclusive mode. */
export function exclusiveOf(
  locks: readonly { readonly name: string; readonly mode?: Mode | undefined }[],
): string[] {
  return locks.filter(({ mode }) => mode !== 'shared').map(({ name }) => name)
}

/**
 * Returns the `mode` field for the release of a lock with `nameCount` names, of which `exclusiveCount` are exclusive.
 * The field is omitted if the modes are mixed; when in doubt, the cluster then keeps a name exclusive.
 */
export function modeField(nameCount: number, exclusiveCount: number): { readonly mode?: Mode } {
  if (exclusiveCount === nameCount) return { mode: 'exclusive' }
  return exclusiveCount === 0 ? { mode: 'shared' } : {}
}
