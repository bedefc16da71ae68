/** The pages of a customer, and those of the desk, as their addresses have them. */
export const customerPages = [
  'licenses',
  'installations',
  'activation',
  'emergency',
  'offline',
  'usage',
  'hardlock',
  'people',
  'terms',
  'requests',
] as const

export const deskPages = [
  'desk/today',
  'desk/emergencies',
  'desk/hardlocks',
  'desk/customers',
  'desk/customers?id=serra-azul',
  'desk/contracts',
  'desk/contracts?id=2026-0417',
  'desk/installations',
  'desk/catalog',
  'desk/terms',
  'desk/people',
  'desk/keys',
  'desk/mails',
  'desk/audit',
] as const
