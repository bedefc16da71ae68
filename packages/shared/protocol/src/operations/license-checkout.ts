import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { readField, readOptional } from '../schema/containers.ts'
import { count, integer } from '../schema/scalars.ts'
import { byDefault, documented } from '../schema/schema.ts'
import {
  about,
  checkoutMode,
  company,
  feature,
  grant,
  grantStatus,
  group,
  host,
  hostAddress,
  idleMs,
  isRequest,
  lingerMs,
  module,
  productAsked,
  unit,
  units,
  user,
} from './license-shapes.ts'
import { owner, token, waitMs } from './shapes.ts'

const wait = byDefault(waitMs, 0)
const priority = byDefault(
  integer(-limits.priorityMax, limits.priorityMax),
  0,
  'A larger number goes first. With equal numbers, the earlier request goes first.',
)
const counted = documented(count, 'Units that count for this consumer now; 0 if nothing is counted.')

/**
 * Takes a license unit for a feature or a product. If the consumer (the user, for example) already has a unit, the new
 * grant shares that unit.
 */
export const licenseCheckout = operation({
  code: 80,
  name: 'license.checkout',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  waits: true,
  doc: 'Takes a unit for a feature or a product, or shares the unit that the consumer already has. A refusal names the cause, the products that were tried, the rule, the holders, the place in the queue and the time.',
  fields: {
    owner,
    feature,
    product: productAsked,
    user,
    group,
    company,
    host,
    units,
    mode: checkoutMode,
    waitMs: wait,
    priority,
    lingerMs,
    idleMs,
    module: module,
    about: about,
    isRequest: isRequest,
    hostAddress: hostAddress,
  },
  result: { grant, product: count, status: grantStatus, units: counted, unit, token },
  example: { owner: 'u1', feature: 'fiscal', user: 'ana', group: 'backoffice', waitMs: 5_000 },
  exampleResult: { grant: 812, product: 4_000, status: 'inUse', units: 1, unit: 7, token: 44 },
  build: (reader) => {
    const out = {
      op: 'license.checkout' as const,
      owner: readField(reader, owner),
      feature: readField(reader, feature),
      product: readField(reader, productAsked),
      user: readField(reader, user),
      group: readField(reader, group),
      company: readField(reader, company),
      host: readField(reader, host),
      units: readField(reader, units),
      mode: readField(reader, checkoutMode),
      waitMs: readField(reader, wait),
      priority: readField(reader, priority),
    }
    const linger = readOptional(reader, lingerMs)
    const idle = readOptional(reader, idleMs)
    const asked = readOptional(reader, module)
    const more = readOptional(reader, about)
    const request = readOptional(reader, isRequest)
    const address = readOptional(reader, hostAddress)
    if ((linger ?? idle ?? asked ?? more ?? request ?? address) === undefined) return out
    return {
      ...out,
      ...(linger !== undefined && { lingerMs: linger }),
      ...(idle !== undefined && { idleMs: idle }),
      ...(asked !== undefined && { module: asked }),
      ...(more !== undefined && { about: more }),
      ...(request !== undefined && { isRequest: request }),
      ...(address !== undefined && { hostAddress: address }),
    }
  },
  buildResult: (reader) => ({
    grant: readField(reader, grant),
    product: readField(reader, count),
    status: readField(reader, grantStatus),
    units: readField(reader, counted),
    unit: readField(reader, unit),
    token: readField(reader, token),
  }),
})
