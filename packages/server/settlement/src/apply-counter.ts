import type { Range, Requester } from '@tranca/client/internal'
import {
  type Author,
  attempt,
  CounterRepair,
  passing,
  reportDocumented,
  single,
  VoidedNumbers,
} from '@tranca/client/internal'
import { counterKey } from '@tranca/protocol'
import type { CounterFacts, SettlementFacts, Step } from './types.ts'

interface Work {
  readonly session: Requester
  readonly facts: SettlementFacts
  readonly counter: CounterFacts
  readonly author: Author
}

/**
 * Executes the planned correction steps of one counter in order, and returns the steps that were done. A step is
 * skipped if another program has changed its numbers meanwhile.
 */
export async function applyToCounter(work: Work, steps: readonly Step[]): Promise<Step[]> {
  const release = new CounterRepair(work.session, work.counter, work.author)
  const done: Step[] = []
  const used: Range[] = []
  const voidings = steps.filter(isVoiding)
  for (const [at, step] of steps.entries()) {
    if (isVoiding(step)) {
      // Execute all steps that record voided numbers as one batch, when the loop reaches the first of them. These steps
      // are adjacent in the plan, so the batch does not change the order of execution.
      if (step !== voidings[0]) continue
      const voided = new VoidedNumbers(work.session, work.counter, work.author.owner)
      for (const recorded of await voided.record(voidings)) done.push(recorded)
      continue
    }
    if (step.code === 'used') {
      used.push(step)
      if (steps[at + 1]?.code !== 'used') await release.markUsed(used.splice(0), work.counter.file?.emergency)
    } else if ((await applyStep(work, release, step)) === false) continue
    done.push(step)
  }
  return done
}

function isVoiding(step: Step): step is Extract<Step, { code: 'voidedAccepted' | 'voidedFiled' }> {
  return step.code === 'voidedAccepted' || step.code === 'voidedFiled'
}

/**
 * Executes one step of a plan that corrects a counter. Resolves to false if the step was skipped, and to any other
 * value if it was done.
 */
async function applyStep(work: Work, release: CounterRepair, step: Step): Promise<unknown> {
  const { session, facts, counter, author } = work
  const { name, scope, spec, gaps } = counter
  const declaration = ({ from, to }: Range) => ({ ...author, name, scope, from, to })
  switch (step.code) {
    case 'advance':
      return release.advance(step.value, step.first)
    case 'release':
      // For a fast sequence (one that may have gaps), mark the gap records of the numbers lost in a restore as used,
      // because the unused numbers of such a sequence are never declared to the tax authority.
      if (spec.kind === 'fast')
        await release.file(
          (await release.gaps()).filter(({ kind, filing }) => kind === 'lost' && !filing),
          author.owner,
        )
      return release.set(step.value)
    case 'raise':
    case 'endClaim':
      return release.set(step.value)
    case 'dismiss': {
      const dismiss = { counter: counterKey(facts.namespace, name, scope), value: step.value }
      return session.request({
        op: 'sequence.acceptDatabase',
        database: step.database,
        reason: author.reason,
        dismiss,
      })
    }
    case 'usedFree':
      return attempt(release.useFree(step, gaps))
    case 'found':
      return reportDocumented(session, { name, scope }, [step])
    case 'gap':
      return session.request({ op: 'sequence.declareLost', ...declaration(step), replace: true })
    case 'gapFree':
      return attempt(session.request({ op: 'sequence.gap', ...declaration(step) }))
    case 'confirm':
    case 'free': {
      const sent = release.endDoubt(step, step.code === 'confirm')
      return !((await sent.catch(passing('notReserved', 'reservationLost'))) instanceof Error)
    }
    case 'gapDoubt': {
      const { value } = step
      // Check that the number is still in doubt under the same reservation. The request `sequence.gap` takes no
      // reservation id, and another reservation may have the number by now.
      const now = await session.request({
        op: 'sequence.lookup',
        namespace: facts.namespace,
        name,
        scope,
        value,
      })
      if (now.state !== 'inDoubt' || now.id !== step.id) return false
      return attempt(session.request({ op: 'sequence.gap', ...declaration(single(value)) }))
    }
    default:
      return false
  }
}
