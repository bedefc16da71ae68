/** A member that keeps crashing writes these lines again and again, and nobody has asked for them. */
export function isMemberChurn({ kind, by }: { readonly kind: string; readonly by: string }): boolean {
  return by === '' && (kind === 'member.started' || kind === 'leader.changed' || kind === 'leader.handedOver')
}
