import type { PortalPerson } from '../api/index.ts'

/** Returns true if a customer would have no administrator without this person. */
export function isLastAdministrator(person: PortalPerson, people: readonly PortalPerson[]): boolean {
  const isAdministrator = ({ role }: PortalPerson) => role === 'administrator'
  return (
    isAdministrator(person) &&
    person.state === 'active' &&
    !people.some((other) => other.email !== person.email && isAdministrator(other))
  )
}
