import { lineOf } from '@tranca/health/texts'
import { type Consequence, Dialog, SelectField, toast, useAnswer } from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import type { BeforeStop } from '../server/before-stop.ts'
import type { Member, Now } from '../server/now.ts'
import { useMonitor } from './context.ts'
import { styleOf } from './finding-style.ts'

const durationsMs = [1, 2, 8, 24].map((hours) => hours * 3_600_000)

/** Says whether the member's machine may stop, and drains the member. */
export function DrainDialog({ member, onClose }: { member: Member; onClose: () => void }) {
  const { texts, format, server, now } = useMonitor()
  const words = texts.cluster
  const { id, name } = member
  const [forMs, setForMs] = useState(0)
  const [isAccepted, setAccepted] = useState(false)
  const { value, trouble, reload } = useAnswer<BeforeStop>(server, '/v1/monitor/before-stop')
  useEffect(reload, [now?.members.map(({ isWorking, mayTakeOver }) => [isWorking, mayTakeOver]).join()])
  const isLoading = value === undefined && trouble === ''
  const findings = trouble === '' ? value?.[id] : undefined
  const outlook: readonly Consequence[] = findings?.map((finding) => ({
    tone: finding.severity,
    text: lineOf(finding, styleOf(format)),
  })) ?? [
    isLoading
      ? { tone: 'info', text: texts.loading }
      : { tone: 'bad', text: `${words.stopUnknown(name)} ${trouble}` },
  ]
  const isRisky = outlook.some(({ tone }) => tone === 'bad')
  const drain = async () => {
    await server.ask('/v1/ops/member.drain', { method: 'POST', body: { id, forMs } })
    onClose()
    toast(words.drained(name))
  }
  if (now !== undefined && isLastLeader(member, now)) {
    const will = [{ tone: 'bad', text: words.drainLast(name) }] as const
    return <Dialog title={words.drainTitle(name)} will={will} back={words.keep} onClose={onClose} />
  }
  return (
    <Dialog
      title={words.drainTitle(name)}
      sub={words.promoteSub}
      will={[
        ...outlook,
        ...(name === now?.leader
          ? [{ tone: 'warn', text: `${words.drainLeader(name)} ${words.promotePause}` } as const]
          : []),
        { tone: 'info', text: `${words.drainWill(name)} ${words.drainVotes}` },
      ]}
      back={words.keep}
      action={`${words.drain} ${name}`}
      danger={isRisky}
      disabled={isLoading || (isRisky && !isAccepted)}
      onAction={drain}
      onClose={onClose}
    >
      <SelectField
        label={words.drainFor}
        value={forMs}
        onChange={(event) => setForMs(Number(event.currentTarget.value))}
      >
        <option value={0}>{words.untilUndrained}</option>
        {durationsMs.map((ms) => (
          <option key={ms} value={ms}>
            {format.duration(ms)}
          </option>
        ))}
      </SelectField>
      {isRisky && (
        <label class="check">
          <input
            type="checkbox"
            checked={isAccepted}
            onChange={(event) => setAccepted(event.currentTarget.checked)}
          />
          {words.drainAnyway(name)}
        </label>
      )}
    </Dialog>
  )
}

/** Whether the cluster would refuse to drain the member, because no other one could lead. */
function isLastLeader(member: Member, { members, needsHardlock }: Now): boolean {
  const others = members.filter(
    ({ id, isVoter, drained, isWitness }) => id !== member.id && isVoter && !drained && !isWitness,
  )
  const isOnlyProver =
    needsHardlock && member.hardlock?.mayLead === true && !others.some((one) => one.hardlock?.mayLead)
  return member.isVoter && (others.length === 0 || isOnlyProver)
}
