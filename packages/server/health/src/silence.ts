import { dataOf, type SentenceData } from '@tranca/tool/sentences'
import { silences } from './texts/silence.ts'

export const NOBODY_THERE = silences.english('nobodyThere')

type Meaning = Exclude<keyof typeof silences.texts, 'other'>

/**
 * Maps error codes of the system, of TLS and of the client library to explanations of why a member did not answer. Each
 * row has an explanation and then its codes. The first matching row is used.
 */
const meanings: readonly (readonly [Meaning, ...string[]])[] = [
  ['diskFull', 'diskFull'],
  ['nobodyThere', 'ECONNREFUSED'],
  ['unknownHost', 'ENOTFOUND', 'EAI_AGAIN'],
  ['noRoute', 'EHOSTUNREACH', 'ENETUNREACH'],
  ['otherProgram', 'ProtocolError'],
  ['needsTls', 'CLOSED_IN_GREETING'],
  ['tooLate', 'deadline'],
  ['otherAddress', 'ERR_TLS_CERT_ALTNAME_INVALID'],
  [
    'otherAuthority',
    'DEPTH_ZERO_SELF_SIGNED_CERT',
    'SELF_SIGNED_CERT_IN_CHAIN',
    'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
    'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  ],
  ['noTls', 'ERR_SSL_WRONG_VERSION_NUMBER', 'ERR_SSL_PACKET_LENGTH_TOO_LONG'],
  ['oldTls', 'ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION'],
  ['notValidYet', 'CERT_NOT_YET_VALID'],
  ['expired', 'CERT_HAS_EXPIRED'],
]

const CAUSES_MAX = 8

/**
 * Returns the codes and names of an error and of its nested causes. Also extracts system codes such as `ECONNREFUSED`
 * from the message, because the message may be all that was passed on.
 */
function codesOf(error: Error): unknown[] {
  const codes: unknown[] = [...(error.message.match(/\bE[A-Z_]{4,}\b/g) ?? [])]
  let each: unknown = error
  for (let depth = 0; each instanceof Error && depth < CAUSES_MAX; depth++) {
    codes.push(
      each.name,
      (each as NodeJS.ErrnoException).code,
      (each as { detail?: { why?: unknown } }).detail?.why,
    )
    each = each.cause
  }
  return codes
}

/**
 * Returns a translatable message that explains why an address did not answer. The message omits the address, because
 * the surrounding text already shows it.
 */
export function silenceProblem(error: Error): SentenceData {
  const codes = codesOf(error)
  const [meaning] = meanings.find(([, ...signs]) => signs.some((sign) => codes.includes(sign))) ?? []
  if (meaning === 'notValidYet' || meaning === 'expired') {
    return dataOf(silences.say(meaning, { now: new Date().toISOString() }))
  }
  return dataOf(
    meaning === undefined
      ? silences.say('other', { reason: error.message.replace(/^\S+:\d+: /, '') })
      : silences.say(meaning),
  )
}

/** Returns the English text that explains why an address did not answer. */
export function silenceOf(error: Error): string {
  return silenceProblem(error).text
}

/**
 * Returns true if the error proves that a member is down: its machine refused the connection, or reported a full disk.
 * Any other failure to answer may be a broken network link.
 */
export function isSurelyDown(problem: SentenceData | undefined): boolean {
  return problem?.code === 'silence.nobodyThere' || problem?.code === 'silence.diskFull'
}
