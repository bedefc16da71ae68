// The one procedure with which each fault ends.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Answers, SettlementPlan } from '@tranca/settlement'
import { DrillError } from '../../errors.ts'
import type { Rig } from '../../rig.ts'
import { trancaEnd } from '../../tranca-command.ts'
import { type Erp, SEQUENCE } from './erp.ts'

export interface Task {
  readonly namespace: string
  readonly name?: string
  /** The ERP's list of documents. */
  readonly file?: string
  /** What the person knows, by the ids of the questions. */
  readonly answers: Answers
}

export interface Settled {
  /** How many changes were made. */
  readonly steps: number
  /** The codes of the refusals, steps and open items that are left. */
  readonly open: readonly string[]
}

/** A person who puts the numbers right. */
export interface Clerk {
  settle(task: Task): Promise<Settled>
}

export function commandClerk({ addresses, members, build }: Rig): Clerk {
  return {
    async settle({ namespace, name, file, answers }) {
      const args = [
        ...[
          'sequence',
          'reconcile',
          name ?? [],
          file ?? [],
          '--settle',
          '--yes',
          '-n',
          namespace,
          '-o',
          'json',
        ].flat(),
        ...Object.entries(answers).flatMap(([id, value]) => ['--answer', `${id}=${value}`]),
      ]
      const { stdout, stderr } = await trancaEnd(args, { addresses, tls: members.tls, build })
      const plans: (SettlementPlan & { done: unknown[] })[] | undefined = JSON.parse(
        stdout || '{}',
      ).namespaces
      if (plans === undefined)
        throw new DrillError('COMMAND_FAILED', `tranca ${args.join(' ')}: ${stderr}${stdout}`)
      return {
        steps: plans.flatMap(({ done }) => done).length,
        open: plans
          .flatMap(({ refusals, steps, open }) => [...refusals, ...steps, ...open])
          .map(({ code }) => code),
      }
    },
  }
}

/** Exports the invoices of an ERP, which goes on working, and gives them to the clerk. */
export async function settleNumbers(
  {
    clerk,
    directory,
    say,
  }: { readonly clerk: Clerk; readonly directory: string; readonly say: (line: string) => void },
  erp: Erp,
  known: Answers,
): Promise<Settled> {
  const file = join(directory, `${erp.name}.documents`)
  const numbers = (await erp.invoices()).map(({ number }) => number)
  writeFileSync(file, ['number', ...numbers, `(${numbers.length} rows)`, ''].join('\n'))
  const answers = {
    latest: 'yes',
    complete: 'yes',
    nothingNew: 'yes',
    ...(erp.withoutInvoice.length > 0 && {
      gone: 'yes',
      [`gone:${erp.name}/${SEQUENCE}`]: erp.withoutInvoice.join(),
    }),
    ...known,
  }
  const settled = await clerk.settle({ namespace: erp.name, name: SEQUENCE, file, answers })
  if (settled.steps + settled.open.length > 0)
    say(`${erp.name}: steps: ${settled.steps}; open: ${settled.open.join(', ') || 'nothing'}`)
  return settled
}
