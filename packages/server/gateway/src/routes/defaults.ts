// The protocol's own defaults never change, so the gateway states the safe ones, as each client library does.

type Values = Readonly<Record<string, unknown>>

/** What an HTTP request shows beyond the fields of its operation. */
interface Asked {
  readonly body: Values
  /** True if the request has a session but no owner. Such requests may come from different users. */
  readonly isOwnerless: boolean
}

const SCOPE_PARTS = ['company', 'branch'] as const

/** Returns the command with the safe defaults. It is the same object if the command needs none. */
export function withDefaults(command: Values, asked: Asked): Values {
  const { op, parts } = command
  if (op === 'bundle' && Array.isArray(parts))
    return { ...command, parts: parts.map((part) => withDefaults(part, { ...asked, body: part })) }
  if (op === 'lock.acquire') return asked.isOwnerless ? { ...command, ownerless: true } : command
  const spec = command.spec as Values | undefined
  const whole =
    spec && spec.utcOffsetMinutes === undefined
      ? { ...command, spec: { ...spec, lacksOffset: true } }
      : command
  if (op !== 'sequence.next' && op !== 'sequence.reserve') return whole
  const { body } = asked
  const omitted = body.scope === undefined ? SCOPE_PARTS.filter((part) => (body[part] ?? null) === null) : []
  return op === 'sequence.next' ? { omitted, ...whole } : { omitted, doubts: body.reuse !== true, ...whole }
}
