import { parseAddress } from '@tranca/client/internal'
import { isStopped } from '@tranca/health'
import { assessProbe } from '@tranca/health/internal'
import { type ProbeResult, probeCluster, probeGateway } from '@tranca/health/internal/probe'
import { formatAddress } from '@tranca/protocol/internal'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'
import { findingText } from '../findings.ts'
import { endAsPlugin, type PluginState } from '../monitoring-plugin.ts'
import { tlsOf } from '../probe-tls.ts'
import { verdictText, worstLines } from '../verdict.ts'

interface Options {
  readonly feature?: string
  readonly user?: string
}

export function addProbe(kit: Kit, program: Command): void {
  leaf(
    kit,
    program,
    {
      name: 'probe',
      help: 'help.probe',
      args: [['[url]', 'argument.probeUrl']],
      options: [
        ['--feature <name>', 'option.probeFeature'],
        ['--user <name>', 'option.probeUser'],
      ],
      shared: 'namespace',
      examples: [
        'tranca probe -a 10.0.0.10 --ca ca.crt --cert erp.crt --key erp.key',
        'tranca probe https://10.0.0.10:8443 --ca ca.crt --token-file erp.token',
        'tranca probe --feature fiscal --user ana -o json',
      ],
      exits: ['plugin'],
    },
    probe,
  )
}

async function probe(context: Context, { feature, user }: Options, url: string | undefined): Promise<void> {
  const { namespace, network, texts, timeoutMs } = context
  const options = {
    timeoutMs,
    token: network.auth,
    client: `${context.client} probe`,
    as: { kind: 'erp', namespace, feature: feature === undefined ? undefined : { feature, user } },
  } as const
  const gateway = url === undefined ? undefined : gatewayAt(context, url)
  const tls = (gateway?.isSecure ?? network.tls) ? tlsOf(context) : undefined
  const { result, isRelayed, unreached } = gateway
    ? await probeGateway({ ...options, tls, address: gateway.address })
    : await probeCluster(
        context.addresses.map((each) => formatAddress(parseAddress(each))),
        { ...options, tls },
      )
  const said = ({ address, failure }: ProbeResult) =>
    findingText(
      { severity: 'bad', code: 'probeFailed', values: { ...failure, address }, platform: process.platform },
      texts,
    )
  const { address, failure, license, member, passed, tookMs } = result
  const assessment = assessProbe(result)
  const { verdict } = assessment
  const isUrgent = isStopped(verdict) || result.health?.findings?.counter !== undefined
  const isKeyAtRisk = license === 'contingency' || license === 'emergency'
  const warnings = failure
    ? []
    : [
        ...(isRelayed ? [texts.get('probe.relayed')] : []),
        ...(isKeyAtRisk ? [texts.get('probe.keyAtRisk')] : []),
        ...(isUrgent ? worstLines(assessment, texts) : []),
        ...unreached.map(said),
      ]
  const isUnserved = failure !== undefined || verdict.locks.state === 'stopped'
  const state: PluginState = isUnserved ? 'CRITICAL' : warnings.length > 0 ? 'WARNING' : 'OK'
  const served = texts.get(isStopped(verdict) ? 'probe.reached' : 'probe.served', { address })
  endAsPlugin(context, {
    state,
    text: [verdictText(assessment, texts), failure ? said(result) : served, ...warnings].join(' '),
    tookMs,
    more: failure ? unreached.map(said) : isUrgent ? [] : worstLines(assessment, texts),
    data: { address, member, passed, step: failure?.step, reason: failure?.reason, license, ...assessment },
  })
}

function gatewayAt({ texts }: Context, text: string): { address: string; isSecure: boolean } {
  const url = URL.canParse(text) ? new URL(text) : undefined
  const isSecure = url?.protocol === 'https:'
  // The error does not quote the URL, because it may contain a password.
  if (url === undefined || url.href !== `${url.origin}/` || !(isSecure || url.protocol === 'http:'))
    throw usage(texts.get('probe.notUrl'))
  return { address: `${url.hostname}:${url.port || (isSecure ? 443 : 80)}`, isSecure }
}
