import { readArguments } from '@tranca/tool'

export interface DemoArguments {
  readonly fresh: boolean
  readonly exit: boolean
  readonly address: boolean
  readonly help: boolean
  readonly workload: string | undefined
  readonly directory: string | undefined
  readonly history: string | undefined
}

export const helpText = `Usage: npm start -- [options]

Starts a cluster of three processes on this machine and issues a development license key for it. Then simulated ERP
servers work with it, as on a normal morning. In the middle, the leader is killed. At the end, an audit checks that
nothing was lost, done twice or held twice, and that licenses were never above the contract.

Options:
  --fresh            start with an empty cluster (default: continue with the data of the last run)
  --exit             end after the summary; the exit code is 0 only if the audit found no error
  --address          use the virtual address: each member has its own simulated machine (root)
  --workload FILE    use another workload (default: bench/workloads/erp-morning.json)
  --directory DIR    directory for the data of the cluster (default: .tranca/demo)
  --history FILE     write all calls for locks and numbers to this file, for npm run check-history
  --help             show this help

Examples:
  npm start
  npm start -- --fresh --exit
  npm start -- --address
  npm start -- --workload my-workload.json --directory /var/tmp/tranca-demo

Exit codes: 0 the audit found no error, 1 it found errors, 2 wrong arguments or workload,
3 the audit has not decided, 6 the run failed.
`

/** @throws UsageError */
export function parseArguments(args: readonly string[]): DemoArguments {
  const { values } = readArguments(args, {
    options: {
      fresh: { type: 'boolean', default: false },
      exit: { type: 'boolean', default: false },
      address: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
      workload: { type: 'string' },
      directory: { type: 'string' },
      history: { type: 'string' },
    },
  })
  const { fresh, exit, address, help, workload, directory, history } = values
  return { fresh, exit, address, help, workload, directory, history }
}
