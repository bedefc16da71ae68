import { Badge, Panel } from '@tranca/web'
import type { ComponentChildren } from 'preact'
import { useMonitor } from './context.ts'

/** Each room with its members, and what the cluster does if the room fails. */
export function Places({ foot }: { foot?: ComponentChildren }) {
  const { texts, now } = useMonitor()
  const { places: words, cluster } = texts
  if (now === undefined || now.places.length === 0) return null
  return (
    <Panel title={now.places.some(({ kind }) => kind === 'place') ? words.rooms : words.machines} foot={foot}>
      <ul class="places">
        {now.places.map(({ kind, name, members, ifLost }) => {
          const inside = now.members.filter((member) => members.includes(member.name))
          return (
            <li key={`${kind} ${name}`}>
              {kind === 'place' && <h3>{name}</h3>}
              {inside.map(({ name, isAlive, isWitness, isPreferred }) => (
                <p key={name}>
                  <span class={kind === 'member' ? 'strong' : ''}>{name}</span>{' '}
                  <span class="quiet">
                    {[
                      name === now.leader && cluster.roles.leader,
                      isWitness && cluster.roles.witness,
                      isPreferred && cluster.preferred,
                    ]
                      .filter(Boolean)
                      .join(', ')}
                  </span>{' '}
                  {!isAlive && <Badge tone="bad">{cluster.states.gone}</Badge>}
                </p>
              ))}
              {ifLost !== undefined && inside.some(({ isAlive }) => isAlive) && (
                <p class="outlook">
                  {words.ifLost[kind]}{' '}
                  {ifLost === 'continues' ? (
                    <Badge tone="ok">{words.continues}</Badge>
                  ) : (
                    <>
                      <Badge tone="warn">{words.stops}</Badge>{' '}
                      <span class="quiet">({words.why[ifLost]})</span>
                    </>
                  )}
                </p>
              )}
            </li>
          )
        })}
      </ul>
    </Panel>
  )
}
