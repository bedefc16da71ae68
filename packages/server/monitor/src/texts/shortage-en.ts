import type { ShortageTexts } from './shortage-pt-br.ts'

const people = (count: number) => `${count} ${count === 1 ? 'person' : 'people'}`
const units = (count: number) => `${count} ${count === 1 ? 'unit' : 'units'}`

export const shortageEn: ShortageTexts = {
  title: (count) => `${people(count)} cannot work`,
  free: (count) => `${count} free`,
  refused: (count) => `${people(count)} refused`,
  inUse: (used, total) => `Units that serve it: ${used} of ${total} in use.`,
  cause: (cause) => `Cause: ${cause}.`,
  causes: {
    notDistributed:
      "The contract has the product, but this installation has no units of it. Distribute them at the vendor's portal.",
    notInContract: 'The contract has no product that serves it.',
    reservedForOthers: 'A rule keeps the free units for other people.',
    overMax: 'They have reached the limit of a rule, or of their machine.',
    excluded: 'A rule excludes them.',
    coolDown: 'Their unit was taken back a moment ago. They can enter again after the cool-down.',
    notAssigned: 'It is for named users only, and they have no named unit.',
    metricExceeded: 'The company uses more than the contract allows.',
    invalid: 'The request of the ERP is incomplete. Explain says what is missing.',
    expired: 'The license key has expired.',
  },
  names: (names, more) => `${names.join(', ')}${more > 0 ? ` and ${more} more` : ''}`,
  freeUnit: 'Free a unit',
  freeTitle: (what) => `Free a unit for ${what}`,
  freeSub: 'These people have been without activity for the longest time.',
  noActivity: (ago) => `entered ${ago}, no activity reported`,
  noHolders:
    'No release would free a unit: the product is over its limit, or its units are named, borrowed, or kept after use.',
  allHolders: 'All connections',
  reason: (what) => `Somebody else needs a unit for ${what}.`,
  move: 'Move units',
  moveTitle: (what) => `Move idle units to ${what}`,
  moveSub: 'Units that the contract has already, and that nobody uses.',
  idleAt: (count, name, place) => `${units(count)} of ${name} idle in ${place}`,
  takenBack: (site) => `${site} gives its idle units back within a minute.`,
  moveAtPortal:
    "The vendor's portal shows the units of all installations. Move them there, then press Refresh licenses here.",
  moveByVendor: 'To move units between installations, ask the vendor for a key with another distribution.',
  openDistribution: 'Open the distribution in the portal',
  undistributed: (units) => `Units that are bought but not distributed: ${units}`,
  undistributedHint:
    "At the last refresh, no installation had them. Distribute them at the vendor's portal, then press Refresh licenses here.",
  ask: (count) => `Ask for ${count} more`,
  nothingElse: 'Nothing but the people above',
  askSeveral: 'Ask for these units',
  enough: (units) => `More units that would let them in: ${units}.`,
  moreRows: (count) => `Shortages that are not shown here: ${count}.`,
  unchecked: (count) => `There may be more people. Refusals that were not checked again: ${count}.`,
  askSub:
    'Each person counts once, however often they tried. Units that are in use above the limit, or reserved, count too.',
  moveFirst: (count) =>
    `${units(count)} of the contract ${count === 1 ? 'is' : 'are'} idle elsewhere. Try Move units first.`,
  orderLabel: 'Request to the vendor',
  order: (count, product, what) =>
    `We need ${count} more ${count === 1 ? 'unit' : 'units'} of ${product}: people are refused in ${what}.`,
  askByMail: 'Copy this text, and send it to your vendor.',
  openRequests: 'Continue in the portal',
}
