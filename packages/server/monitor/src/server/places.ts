import type { Facts } from '@tranca/health'
import { cutLines, lossesIn } from '@tranca/health/internal'
import type { MemberGroup } from '../api/places.ts'

/** The members by place, each place with the prediction of `tranca doctor`. */
export function placesOf(
  members: readonly { readonly name: string; readonly place: string }[],
  facts: Facts | undefined,
): MemberGroup[] {
  const losses = facts?.isLed ? lossesIn(facts.best, cutLines(facts)) : undefined
  const places = new Map<string, MemberGroup>()
  for (const member of members) {
    const [kind, name] =
      member.place === '' ? (['member', member.name] as const) : (['place', member.place] as const)
    const key = `${kind} ${name}`
    const stop = losses?.find((loss) => loss.kind === kind && loss.name === name)?.stop
    const names = [...(places.get(key)?.members ?? []), member.name]
    places.set(key, { kind, name, members: names, ...(losses && { ifLost: stop ?? 'continues' }) })
  }
  return [...places.values()]
}
