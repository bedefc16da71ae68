export const NOBODY_THERE = 'no node runs there'

/** What errors of the network mean to whoever runs a command. The first one that fits counts. */
const meanings: readonly (readonly [RegExp, string])[] = [
  [/ECONNREFUSED/, NOBODY_THERE],
  [/ENOTFOUND|EAI_AGAIN/, 'no machine has this name'],
  [/EHOSTUNREACH|ENETUNREACH/, 'the network has no way to this machine'],
  [/not of this protocol/, 'another program listens there'],
  [/may expect TLS/, 'a program is there, and may expect TLS: give it --ca FILE'],
  [/had no answer within/, 'no answer in time'],
  [
    /certificate is for another address/,
    'its certificate is for another address: renew it with this one; until then, add --server-name with the name of the cluster',
  ],
  [
    /certificate comes from nobody known/,
    'its certificate is of another authority: give the right --ca FILE',
  ],
]

/** Why an address did not answer, in English: `Texts.phrase` has the other language. The address stands before it already. */
export function silenceOf({ message }: Error): string {
  const meaning = meanings.find(([pattern]) => pattern.test(message))?.[1]
  return meaning ?? message.replace(/^\S+:\d+: /, '')
}
