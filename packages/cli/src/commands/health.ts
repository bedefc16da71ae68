import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { TrancaError } from '@tranca/client'
import type { Assessment } from '@tranca/health'
import { type Problem, problemsOf, QuickAssessor, silenceProblem } from '@tranca/health/internal'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { Exit, usage } from '../errors.ts'
import { exitCodes } from '../exit-codes.ts'
import { findingText } from '../findings.ts'
import { refuseGiven } from '../given-options.ts'
import { INSTALLED } from '../installed.ts'
import { sayIfLimited, showVerdict } from '../verdict.ts'

interface NodeAnswer {
  readonly address: string
  readonly answered: boolean
  readonly ok: boolean
  readonly leader: boolean
  readonly reasons: readonly string[]
  /** The problems that need action, although the member works. */
  readonly warnings: readonly string[]
  readonly problems: readonly Problem[]
  readonly commitLatencyMs?: number | undefined
}

interface Options {
  readonly addresses?: string
  readonly leader?: boolean
  readonly local?: boolean
  readonly quiet?: boolean
}

export function addHealth(kit: Kit, program: Command): void {
  leaf(
    kit,
    program,
    {
      name: 'health',
      help: 'help.health',
      options: [
        ['--leader', 'option.leader'],
        ['--local', 'option.local'],
        ['-q, --quiet', 'option.quiet'],
      ],
      shared: 'nodes',
      examples: [
        'tranca health',
        'tranca health --leader --quiet --addresses 127.0.0.1:5555',
        'tranca health -o json --timeout 2s',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    async (context, options: Options) => {
      const { out } = context
      if (options.local) refuseGiven(options, ['addresses'], 'notWith', '--local')
      const addresses = options.local ? [await localAddress(context)] : context.addresses
      const nodes = await context.withAdmin((admin) =>
        Promise.all(
          addresses.map(async (address): Promise<NodeAnswer> => {
            try {
              const { health } = await admin.ask(address, 'health', { deadlineMs: context.timeoutMs })
              return { address, answered: true, ...health, problems: problemsOf(health) }
            } catch (error) {
              if (!(error instanceof TrancaError)) throw error
              const problem = silenceProblem(error)
              return {
                address,
                answered: false,
                ok: false,
                leader: false,
                reasons: [problem.text],
                warnings: [],
                problems: [{ severity: 'bad', ...problem }],
              }
            }
          }),
        ),
      )
      const healthy = judge(nodes, options.leader ?? false)
      const textsOf = ({ problems }: NodeAnswer, wanted: Problem['severity']) =>
        problems.filter(({ severity }) => severity === wanted).map((problem) => problemText(context, problem))
      if (!options.quiet) {
        const assessment = await verdictFor(context)
        out.data({ ...assessment, healthy, nodes }, () => {
          showVerdict(context, assessment)
          out.table(
            ['node', 'health', 'role', 'reason'],
            nodes.map((node) => [
              node.address,
              node.answered ? (node.ok ? out.word('ok') : out.yesNo(false)) : out.word('unreachable'),
              node.leader ? out.word('leader') : undefined,
              textsOf(node, 'bad').join('; '),
            ]),
          )
          for (const node of nodes) {
            for (const warning of textsOf(node, 'warn'))
              out.say('say.warning', { node: node.address, warning })
          }
        })
      }
      if (!healthy)
        throw new Exit(nodes.some((node) => node.answered) ? exitCodes.refused : exitCodes.unreachable)
    },
  )
}

/**
 * Returns a member's problem as a text for people. For held counters, that is the advice of `doctor`.
 * The member's own text stays unchanged in the JSON, where programs may rely on it.
 */
function problemText({ texts }: Context, problem: Problem): string {
  if (problem.code !== 'countersHeld') return texts.problem(problem)
  const values = { count: Number(problem.values.held) }
  return findingText({ severity: problem.severity, code: 'sequencesHeld', values }, texts)
}

function verdictFor(context: Context): Promise<Assessment> {
  // The other members get a short timeout, so that a silent one does not delay this member's health check.
  const deadlineMs = Math.ceil(context.timeoutMs / 5)
  return context.withAdmin(async (admin) => {
    const reports = await admin.statusOfAll({ deadlineMs })
    sayIfLimited(context, reports)
    return new QuickAssessor(admin, deadlineMs).assess(reports, context.io.now())
  })
}

async function localAddress({ texts }: Context): Promise<string> {
  const file = join(INSTALLED.config, 'node.yml')
  if (!existsSync(file)) throw usage(texts.get('container.noMember', { file }))
  const { loadConfig } = await import('@tranca/node')
  const { clientAddresses } = await import('@tranca/node/for-gateway')
  return clientAddresses(loadConfig(file))[0]!
}

/**
 * With one address, this node must work (and lead, if requested). With several, one of them must be a working leader; a
 * follower that is down does not make the cluster unhealthy.
 */
function judge(nodes: readonly NodeAnswer[], leaderOnly: boolean): boolean {
  if (nodes.length === 1 && !leaderOnly) return nodes[0]!.ok
  return nodes.some((node) => node.ok && node.leader)
}
