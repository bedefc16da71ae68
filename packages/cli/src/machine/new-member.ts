import { type Admin, RefusedError } from '@tranca/client'

/** Adds a member as a learner, and returns its id. The default id is the next one that was never used. */
export async function addLearner(
  admin: Admin,
  member: { readonly name: string; readonly peer: string; readonly client: string },
  wanted?: number,
): Promise<number> {
  const { members } = await admin.request({ op: 'member.list' })
  const id = wanted ?? Math.max(0, ...members.map((each) => each.id)) + 1
  const request = { op: 'member.add', ...member } as const
  try {
    await admin.request({ ...request, id })
    return id
  } catch (error) {
    // The id of a removed member is never used again. The cluster's refusal names the next free one.
    const nextId = nextIdAfter(error)
    if (wanted !== undefined || nextId === undefined) throw error
    await admin.request({ ...request, id: nextId })
    return nextId
  }
}

/** Returns the next free id from the cluster's refusal, if the requested id belonged to a removed member. */
function nextIdAfter(error: unknown): number | undefined {
  if (!(error instanceof RefusedError) || error.code !== 'memberExists') return undefined
  const { name, nextId } = error.detail
  return name === '' && typeof nextId === 'number' ? nextId : undefined
}
