import { HttpError } from '@tranca/http'
import { dayOf } from '@tranca/license-key'
import {
  type ActivationRequest,
  activationRefusals,
  parseRequest,
  type ReleaseRequest,
  type SignedAnswer,
  type SignedRequest,
  verifyRequest,
} from '@tranca/license-key/activation'
import { UNDISTRIBUTED_MAX, withSuccessions } from '@tranca/license-key/internal'
import { record } from '../audit.ts'
import { needsUsage } from '../contracts/eula.ts'
import { sharedContract, undistributedOf } from '../contracts/shares.ts'
import { lockInstallation } from '../installations/authorize.ts'
import { emergencyKey } from '../installations/emergency.ts'
import { release } from '../installations/losses.ts'
import { signerOf } from '../installations/signers.ts'
import { invalid } from '../refusals.ts'
import { announce } from '../rounds/hooks.ts'
import type { Service } from '../service.ts'
import { json, type Tx } from '../store/store.ts'
import { activate } from './activate.ts'
import { confirm } from './confirm.ts'
import { hasMoreUnits } from './more-units.ts'
import { blockedBy, endOf, type Found, isRefusedCopy, type Outcome, refused } from './outcome.ts'
import { refresh } from './refresh.ts'
import { reportingFaults } from './service-fault.ts'

export interface Answered {
  readonly status: number
  readonly answer: SignedAnswer
}

/**
 * How a cluster's license request has reached the portal, and which optional fields the cluster wants in the answer.
 */
interface Arrival {
  /**
   * True if the cluster does not contact the portal itself, and a person carries the request and the answer between
   * them. The license that the portal issues is then valid for longer.
   */
  readonly isOffline: boolean
  /** True if the cluster has asked how many of the contract's license units are not assigned to any installation. */
  readonly readsUndistributed?: boolean
  /** True if the cluster has asked the portal whether a new license key would have more units than its current key. */
  readonly readsMoreUnits?: boolean
}

/**
 * Answers the request of a cluster: every answer that is about the license is signed.
 *
 * @throws HttpError a request that cannot be read, or that its cluster did not sign
 */
export async function answerCluster(service: Service, text: string, arrival: Arrival): Promise<Answered> {
  const request = requestIn(text)
  return reportingFaults(service, request.body, async () =>
    signed(service, request.body, await outcomeOf(service, request, arrival)),
  )
}

/** Signs the outcome of a cluster's request. */
export async function signed(
  service: Service,
  {
    installationId,
    kind: to,
    nonce,
    trustedKeys,
  }: Pick<ActivationRequest, 'installationId' | 'kind' | 'nonce' | 'trustedKeys'>,
  outcome: Outcome,
): Promise<Answered> {
  // The successions are taken out of the key, because the answer carries them once itself.
  const { successions = [], ...key } = outcome.key ?? {}
  const body = {
    format: 1 as const,
    kind: 'answer' as const,
    ...{ to, installationId, nonce },
    answeredAt: new Date(service.now()).toISOString(),
    ...outcome,
    ...('body' in key && { key }),
  }
  const status = outcome.refusal === undefined ? 200 : activationRefusals[outcome.refusal.cause].status
  const signer = outcome.key
    ? { keyId: outcome.key.keyId, successions }
    : await signerOf(service, service.store.db, installationId, trustedKeys)
  const answer = await service.signer.ask('answer', { body, keyId: signer.keyId })
  return { status, answer: withSuccessions(answer, signer.successions) }
}

/** @throws HttpError `invalid` */
export function requestIn(text: string): SignedRequest {
  const read = parseRequest(text)
  if (read.ok) return read.request
  const { field, value, expected } = read.detail
  throw invalid(field, value, expected)
}

async function outcomeOf(
  service: Service,
  request: SignedRequest,
  { isOffline, readsUndistributed = false, readsMoreUnits = false }: Arrival,
): Promise<Outcome> {
  const { installationId: id, kind } = request.body
  if (kind === 'emergency') {
    const found = await service.store.change((tx) => lockInstallation(tx, id))
    return found === undefined ? refused('unknownId') : emergency(service, found, request)
  }
  return service.store.change(async (tx) => {
    const found = await lockInstallation(tx, id)
    if (found === undefined) {
      await keepStranger(service, tx, request.body)
      return refused('unknownId')
    }
    const outcome = strangerIn(found, request) ?? (await work(service, tx, found, request.body, isOffline))
    if (outcome.refusal !== undefined)
      await keepRefusal(service, tx, found, request.body, outcome.refusal.cause)
    if (readsMoreUnits && request.body.kind === 'confirm' && outcome.refusal === undefined)
      return { hasMoreUnits: await hasMoreUnits(tx, found, request.body.serial, service.now()) }
    // A request that people carry names no trusted keys, and its answer has no terms.
    const readsTerms = request.body.trustedKeys !== undefined && (kind === 'activate' || kind === 'refresh')
    if (!readsTerms || outcome.refusal !== undefined) return outcome
    const undistributed = readsUndistributed
      ? undistributedOf(await sharedContract(tx, found.contract, service.now())).slice(0, UNDISTRIBUTED_MAX)
      : []
    return {
      ...outcome,
      needsUsage: await needsUsage(tx, found.installation.customer, service.now()),
      ...(undistributed.length > 0 && { undistributed }),
    }
  })
}

function work(
  service: Service,
  tx: Tx,
  found: Found,
  request: ActivationRequest,
  isOffline: boolean,
): Promise<Outcome> {
  switch (request.kind) {
    case 'activate':
      return activate(service, tx, found, request, isOffline)
    case 'refresh':
      return refresh(service, tx, found, request, isOffline)
    case 'release':
      return giveUp(service, tx, found, request)
    case 'confirm':
      return confirm(tx, found, request)
    case 'emergency':
      throw new Error('an emergency has a transaction of its own')
  }
}

/** Records a cluster whose id the signing process knows and the store does not, as after a restore from a backup. */
async function keepStranger({ signer, now }: Service, tx: Tx, request: ActivationRequest): Promise<void> {
  if (request.kind !== 'refresh') return
  const { installationId: installation, cluster } = request
  const { serial } = await signer.ask('marks', { installation })
  if (serial === 0) return
  const row = { cluster, atMs: now() }
  await tx
    .insertInto('strangers')
    .values({ installation, ...row })
    .onConflict((conflict) => conflict.column('installation').doUpdateSet(row))
    .execute()
}

/** Returns a refusal if the request was not signed by the cluster that has the id. */
function strangerIn(found: Found, request: SignedRequest): Outcome | undefined {
  const { binding } = found.installation
  const { body } = request
  const publicKey = body.kind === 'activate' ? body.publicKey : binding?.publicKey
  // Without a stored public key, the store predates the activation. A new code from the portal binds the cluster again.
  if (publicKey === undefined) return endOf(found, 0) ?? refused('codeInvalid')
  const verified = verifyRequest(request, publicKey)
  if (verified.ok) return undefined
  if (verified.cause === 'otherKey' && binding !== null) return blockedBy(found)
  const { field, value, expected } = verified.detail
  throw invalid(field, value, expected)
}

async function emergency(service: Service, found: Found, request: SignedRequest): Promise<Outcome> {
  const { body } = request
  if (body.kind !== 'emergency') throw new Error(`${body.kind} is no emergency`)
  const ended = strangerIn(found, request) ?? endOf(found, service.now())
  if (ended !== undefined) return ended
  const { id, binding } = found.installation
  if (isRefusedCopy(binding!, body)) return blockedBy(found)
  try {
    const { key, quota } = await emergencyKey(service, {
      installation: id,
      by: 'cluster',
      reason: body.reason,
      trustedKeys: body.trustedKeys,
    })
    return { key, emergencyLeft: quota.left }
  } catch (error) {
    if (!(error instanceof HttpError) || error.code !== 'emergencyExceeded') throw error
    return refused('emergencyExceeded', { next: String(error.detail.next) })
  }
}

async function giveUp(service: Service, tx: Tx, found: Found, request: ReleaseRequest): Promise<Outcome> {
  const { installation, contract } = found
  const { id, customer, state, binding } = installation
  // An id that is already released gets the same answer again, because the first answer may have been lost.
  if (state === 'released') return {}
  if (isRefusedCopy(binding!, request)) return blockedBy(found)
  if (state === 'duplicate') {
    // A copy of the cluster must not be able to end the id of the cluster that people work with.
    const { head, left } = binding!.chain
    const detail = { cluster: head.cluster, other: left[0]?.cluster ?? head.cluster }
    return refused('duplicate', { ...detail, since: dayOf(service.now(), contract.utcOffsetMinutes) })
  }
  await tx.deleteFrom('shares').where('installation', '=', id).execute()
  await release(service, tx, id, 'returned')
  await record(tx, { by: 'cluster', action: 'releaseInstallation', customer, target: id }, service.now())
  return {}
}

/** Records a refusal. The desk sees the last one, and the audit gets a line whenever the cause changes. */
async function keepRefusal(
  service: Service,
  tx: Tx,
  { installation }: Found,
  request: ActivationRequest,
  type: string,
): Promise<void> {
  const { id, customer, refusal } = installation
  const atMs = service.now()
  const cluster = 'cluster' in request ? request.cluster : ''
  // Only a refresh shows that the old cluster is alive. An activation with the old id comes from another cluster.
  const isAlive = type === 'retired' && request.kind === 'refresh' && installation.binding !== null
  await tx
    .updateTable('installations')
    .set({ refusal: json({ atMs, type, cluster }), ...(isAlive && { heardMs: atMs }) })
    .where('id', '=', id)
    .execute()
  if (refusal?.type === type && refusal.cluster === cluster) return
  const detail = { kind: request.kind, cause: type, cluster }
  await record(tx, { by: 'cluster', action: 'refused', customer, target: id, detail }, atMs)
  if (type === 'blocked') await announce(service, tx, 'blocked', { installation: id, cluster })
}
