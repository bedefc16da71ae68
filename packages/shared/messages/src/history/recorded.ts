/** What a program may do, too, and what still gets a line. Ordinary locks, numbers and check-outs get none. */
const ofClients: ReadonlySet<string> = new Set([
  'lock.leaseTakeOver',
  'semaphore.set',
  'sequence.define',
  'sequence.ensureAtLeast',
  'sequence.gap',
  'sequence.file',
])

/** Whether the history may need to know who asked for this operation, and from where. */
export function isRecorded({
  name,
  kind,
  role,
}: Readonly<Record<'name' | 'kind' | 'role', string>>): boolean {
  // A site's program notes the result of its contact with the center. That changes no right and no unit.
  if (name === 'site.terms') return false
  return kind !== 'read' && (role === 'admin' || role === 'keyUser' || ofClients.has(name))
}
