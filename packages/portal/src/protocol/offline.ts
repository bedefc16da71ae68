import {
  ACTIVATION_SIZE_MAX,
  type ActivationAnswer,
  formatMessage,
  readRequestCode,
  refusalText,
} from '@tranca/license-key/activation'
import { id as anyId, type Check, FieldError, record as shape } from '@tranca/license-key/shape'
import type { KeyDownload, Question } from '../api/index.ts'
import { record } from '../audit.ts'
import { file, line } from '../checks.ts'
import { lockInstallation } from '../installations/authorize.ts'
import { invalidField, refusal, unknown } from '../refusals.ts'
import type { ActionRoutes } from '../routes.ts'
import { companyOf, type Visit } from '../server/visit.ts'
import { type Answered, answerCluster, requestIn, signed } from './answer.ts'
import { refresh } from './refresh.ts'
import { reportingFaults } from './service-fault.ts'

type Asked = Question<'offlineRequest'>

const byFile = shape<{ request: string }>({ request: file(ACTIVATION_SIZE_MAX) })
const byCode = shape<{ installation: string; code: string }>({ installation: anyId, code: line })
const check: Check<Asked> = (value, field) => {
  const hasCode = typeof value === 'object' && value !== null && 'code' in value
  return hasCode ? byCode(value, field) : byFile(value, field)
}

/** The action for clusters without network, whose request and answer are carried by people. */
export const offlineActions: Pick<ActionRoutes, 'offlineRequest'> = {
  offlineRequest: {
    for: 'technical',
    check,
    answer: async (visit, asked) => {
      const { answer } =
        'request' in asked ? await fromFile(visit, asked.request) : await fromCode(visit, asked)
      const { installationId, refusal: refused, key } = answer.body
      if (refused !== undefined) throw refusedBecause(visit, refused)
      const validUntil = key?.body.kind === 'license' ? key.body.validUntil : undefined
      const download: KeyDownload = { fileName: `${installationId}.answer.json`, text: formatMessage(answer) }
      return validUntil === undefined ? download : { ...download, validUntil }
    },
  },
}

async function fromFile(visit: Visit, text: string): Promise<Answered> {
  const { installationId } = requestIn(text).body
  await checkOwn(visit, installationId)
  return answerCluster(visit.service, text, { isOffline: true })
}

/** Renews from a request code. The signed-in person who types it stands in for the cluster's signature. */
async function fromCode(
  visit: Visit,
  { installation: id, code }: { installation: string; code: string },
): Promise<Answered> {
  await checkOwn(visit, id)
  const request = { installationId: id, kind: 'refresh' }
  return reportingFaults(visit.service, request, () => refreshByCode(visit, id, code))
}

async function refreshByCode({ service, email }: Visit, id: string, code: string): Promise<Answered> {
  const { nonce, outcome } = await service.store.change(async (tx) => {
    const found = (await lockInstallation(tx, id))!
    const { binding, installed, customer } = found.installation
    if (binding === null) {
      const detail = { field: 'installation', value: found.installation.state, expected: 'an activated one' }
      throw refusal('wrongState', `${id} was not activated`, detail)
    }
    const fields = readTypedCode(code, id, binding.chain)
    const { clusterUuid, cluster, members, version } = binding
    const request = {
      format: 1 as const,
      kind: 'refresh' as const,
      installationId: id,
      sentAt: new Date(service.now()).toISOString(),
      serial: installed,
      ...{ clusterUuid, cluster, members, version },
      ...fields,
    }
    await record(tx, { by: email, action: 'offlineCode', customer, target: id }, service.now())
    return {
      nonce: fields.nonce,
      outcome: await refresh(service, tx, found, request, true),
    }
  })
  return signed(service, { installationId: id, kind: 'refresh', nonce }, outcome)
}

/** @throws HttpError `invalid`: a wrong code is the person's mistake, and no fault of the service */
function readTypedCode(...typed: Parameters<typeof readRequestCode>) {
  try {
    return readRequestCode(...typed)
  } catch (error) {
    throw error instanceof FieldError ? invalidField(error) : error
  }
}

async function checkOwn(visit: Visit, installation: string): Promise<void> {
  const found = await visit.service.store.db
    .selectFrom('installations')
    .select('id')
    .where('id', '=', installation)
    .where('customer', '=', companyOf(visit).customer)
    .executeTakeFirst()
  if (found === undefined) throw unknown('installation', installation)
}

function refusedBecause({ person }: Visit, refused: NonNullable<ActivationAnswer['refusal']>) {
  const { cause, ...detail } = refused
  return refusal('wrongState', refusalText(refused, person.language), { ...detail, cause })
}
