import { fstatSync } from 'node:fs'
import type { Finding } from '@tranca/virtual-address'
import type { Command } from 'commander'
import { group, type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { formatDuration } from '../durations.ts'
import { complaint, Exit } from '../errors.ts'
import { exitCodes } from '../exit-codes.ts'
import type { TextKey } from '../texts/index.ts'

export function addAddress(kit: Kit, program: Command): void {
  const address = group(kit, program, 'address', 'help.address')
  leaf(
    kit,
    address,
    {
      name: 'status',
      help: 'help.address.status',
      shared: 'nodes',
      examples: [
        'tranca address status',
        'tranca address status -o json',
        'tranca address status --addresses 10.0.0.1:5555,10.0.0.2:5555,10.0.0.3:5555',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    showStatus,
  )
  const check = leaf(
    kit,
    address,
    {
      name: 'check',
      help: 'help.address.check',
      options: [['-c, --config <file>', 'option.config']],
      shared: 'output',
      examples: [
        'tranca address check --config /etc/tranca/node.yml',
        'tranca address check -c n1.yml -o json',
        'sudo tranca address check -c /etc/tranca/node.yml && systemctl start tranca',
      ],
      exits: ['ok', 'refused', 'usage'],
    },
    runCheck,
  )
  check.options.find((option) => option.long === '--config')!.makeOptionMandatory()

  const helper = leaf(
    kit,
    address,
    {
      name: 'helper',
      help: 'help.address.helper',
      options: [['-c, --config <file>', 'option.config']],
      shared: 'none',
      examples: [
        'systemctl status tranca-address.socket',
        "systemctl status 'tranca-address@*'",
        'tranca address check --config /etc/tranca/node.yml',
      ],
      exits: ['ok', 'usage'],
    },
    async (_context, { config: file }: { config: string }) => {
      const { addressPlace, loadConfig } = await import('@tranca/node')
      const { helperCommand } = await import('@tranca/virtual-address')
      const { virtualAddress } = loadConfig(file)
      if (virtualAddress?.mode !== 'kernel') {
        throw complaint('notHelperAddress', { file })
      }
      if (!fstatSync(0).isSocket()) throw complaint('helperNeedsSocket')
      // Node passes on only file descriptors 0 to 2. So a shell moves the socket from standard input to descriptor 3.
      const args = ['-c', 'exec "$0" "$@" 3<&0 0</dev/null', ...helperCommand(addressPlace(virtualAddress))]
      // Replace this process with the helper program that sets the virtual address.
      process.execve!('/bin/sh', ['/bin/sh', ...args], process.env)
    },
  )
  helper.options.find((option) => option.long === '--config')!.makeOptionMandatory()
}

/** Prints each member's state of the virtual address. Exits with 1 unless exactly one member has the address. */
async function showStatus(context: Context): Promise<void> {
  const { out } = context
  const reports = await context.withAdmin((admin) => admin.statusOfAll())
  const nodes = reports.flatMap((report) => {
    if (!report.ok) return []
    const { name, virtualAddress } = report.status
    return [{ node: name, ...(virtualAddress ?? { state: 'unconfigured' as const }) }]
  })
  if (nodes.length === 0) throw context.nobodyAnswered(reports)
  const held = nodes.filter(({ state }) => state === 'held').length
  out.data({ held, nodes }, () => {
    out.table(
      ['node', 'state', 'since', 'lifetimeLeft', 'seenBy', 'address', 'reason'],
      nodes.map((one) => {
        if (!('address' in one)) return [one.node, out.word(one.state)]
        const { node, state, sinceMs, leftMs, seenBy, address, interface: device, reason } = one
        const left = leftMs > 0 ? `${(leftMs / 1_000).toFixed(1)}s` : undefined
        const place = device === '' ? address : `${address} ${device}`
        return [
          node,
          out.word(`address.${state}`),
          formatDuration(sinceMs),
          left,
          seenBy.join(', '),
          place,
          reason,
        ]
      }),
    )
  })
  if (held !== 1) throw new Exit(exitCodes.refused)
}

async function runCheck(context: Context, { config: file }: { config: string }): Promise<void> {
  const { out, texts } = context
  const { addressPlace, loadConfig } = await import('@tranca/node')
  const { checkAddress } = await import('@tranca/virtual-address')
  const { parseAddress } = await import('@tranca/client/internal')
  const { members, virtualAddress } = loadConfig(file)
  if (virtualAddress === undefined) {
    out.warn('say.addressNone', { file })
    throw new Exit(exitCodes.usage)
  }
  if (virtualAddress.mode === 'command') {
    out.warn('say.addressCommand', { program: virtualAddress.onTake?.join(' ') ?? '' })
    return
  }
  const place = addressPlace(virtualAddress)
  const hosts = members.map(({ name, peer }) => ({ name, host: parseAddress(peer).host }))
  const findings = await checkAddress(place, hosts)
  const isGood = findings.every(({ ok }) => ok)
  out.data({ ok: isGood, findings }, () => {
    out.table(
      ['check', 'result', 'reason'],
      findings.map((finding) => [
        texts.get(`say.addressAbout.${finding.about}`),
        finding.ok ? out.word('ok') : out.yesNo(false),
        texts.get(textOf(finding), { ...finding, ok: undefined, ...place }),
      ]),
    )
  })
  if (!isGood) throw new Exit(exitCodes.refused)
}

function textOf(finding: Finding): TextKey {
  if (finding.about !== 'machine') return `say.address.${finding.about}.${finding.found}` as TextKey
  if (finding.ok) return 'say.address.machine.ok'
  return /not permitted/i.test(finding.reason) ? 'say.address.machine.denied' : 'say.address.machine.refused'
}
