import { Badge, Dialog, Figure, type Page, Pairs, Panel, Two, toast, useAnswer, useLive } from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import type { DescribedLine as Line } from '../server/lists/history.ts'
import type { Member, Now } from '../server/now.ts'
import { to, useMonitor } from './context.ts'
import { DrainDialog } from './drain-dialog.tsx'
import { LoadCurves } from './load-curves.tsx'
import { Loading } from './loading.tsx'
import { PageHead } from './page-head.tsx'
import { Places } from './places.tsx'

type Action = 'promote' | 'drain'

export function ClusterPage() {
  const { texts, now } = useMonitor()
  const [asked, setAsked] = useState<{ readonly action: Action; readonly member: Member }>()
  const words = texts.cluster
  if (now === undefined)
    return (
      <>
        <PageHead title={texts.pages.cluster} />
        <Loading />
      </>
    )
  return (
    <>
      <PageHead title={words.title(now.cluster)} />
      <div class="stack">
        <Votes now={now} />
        <Members now={now} onAsk={(action, member) => setAsked({ action, member })} />
        <LoadCurves />
        <Places />
        <div class="cols-2">
          <LeaderChanges now={now} />
          <div class="stack">
            <Address now={now} />
            <Kept now={now} />
          </div>
        </div>
      </div>
      {asked?.action === 'drain' && <DrainDialog member={asked.member} onClose={() => setAsked(undefined)} />}
      {asked?.action === 'promote' && (
        <PromoteDialog member={asked.member} now={now} onClose={() => setAsked(undefined)} />
      )}
    </>
  )
}

function Votes({ now }: { now: Now }) {
  const { texts } = useMonitor()
  const words = texts.cluster
  const voters = now.members.filter(({ isVoter }) => isVoter)
  const alive = voters.filter(({ isWorking }) => isWorking).length
  const needed = now.votesNeeded
  // A witness is not meant to lead.
  const candidates = voters.filter(({ isWitness }) => !isWitness)
  const able = candidates.filter(({ mayTakeOver }) => mayTakeOver)
  const without = candidates
    .filter(({ hardlock }) => now.needsHardlock && !hardlock?.mayLead)
    .map(({ name }) => name)
  const unable = candidates.filter((member) => !able.includes(member)).map(({ name }) => name)
  const owner = now.members.find(({ address }) => address?.state === 'held')
  // A slow member has not said whether it holds the virtual address, so the page must not claim that nobody does.
  const nowhere = now.members.some(({ isSlow }) => isSlow) ? '–' : words.nowhere
  const address = now.members.find((member) => member.address !== undefined)?.address?.address
  return (
    <div class="figures four">
      <Figure
        label={words.leader}
        value={now.leader ?? (now.isSlow ? '–' : texts.header.noLeader)}
        tone={now.leader === undefined ? 'is-warn' : ''}
        note={words.term(now.term)}
      />
      <Figure
        label={words.votes}
        value={alive}
        of={words.of(voters.length)}
        tone={alive < needed ? 'is-bad' : alive < voters.length ? 'is-warn' : ''}
        note={alive < needed ? words.lost(needed) : words.bears(needed, alive - needed)}
      />
      <Figure
        label={words.mayLead}
        value={able.length}
        of={words.of(candidates.length)}
        tone={able.length < candidates.length ? 'is-warn' : ''}
        note={
          without.length > 0
            ? words.missing(without.join(', '))
            : unable.length > 0
              ? words.notNow(unable.join(', '))
              : candidates.length < voters.length
                ? words.allButWitness
                : words.everyone
        }
      />
      <Figure
        label={words.address}
        value={address?.replace(/\/\d+$/, '') ?? '–'}
        note={address === undefined ? words.noAddress : owner ? words.addressAt(owner.name) : nowhere}
      />
    </div>
  )
}

function Members({ now, onAsk }: { now: Now; onAsk: (action: Action, member: Member) => void }) {
  const { texts, format, me, server } = useMonitor()
  const words = texts.cluster
  const isAdmin = me.role === 'admin'
  const undrain = async ({ id, name }: Member) => {
    try {
      await server.ask('/v1/ops/member.undrain', { method: 'POST', body: { id } })
      toast(words.undrained(name))
    } catch (error) {
      toast(words.notUndrained(name), (error as Error).message, 'bad')
    }
  }
  const titles = [
    [words.member, ''],
    [words.role, ''],
    [words.state, ''],
    [words.lag, 'num'],
    [words.disk, 'num'],
    ...(now.needsHardlock ? [[words.hardlock, '']] : []),
    [words.can, ''],
    [words.uptime, 'num low'],
  ] as const
  return (
    <div class="table-box">
      <section class="table-scroll" tabIndex={0} aria-label={words.members}>
        <table role="table" class="reflow">
          <thead role="rowgroup">
            <tr role="row">
              {titles.map(([title, look]) => (
                <th role="columnheader" scope="col" class={look} key={title}>
                  {title}
                </th>
              ))}
              <th role="columnheader" scope="col">
                <span class="hidden">{words.actions}</span>
              </th>
            </tr>
          </thead>
          <tbody role="rowgroup">
            {now.members.map((member) => {
              const { id, name, client, version, lag, syncMs, hardlock, uptimeMs, drained, isAlive } = member
              const isLeader = name === now.leader
              const { mayTakeOver: able, isWitness, isPreferred, place } = member
              return (
                <tr
                  role="row"
                  class={`two ${isAlive ? (able || (isWitness && member.isWorking) ? '' : 'near') : 'full'}`}
                  key={id}
                >
                  <th role="rowheader" scope="row" class="lead">
                    <b>{name}</b>
                    {place !== '' && ` · ${place}`}
                    <span class="sub">
                      {version === '' ? client : `${client} · ${words.version(version)}`}
                    </span>
                  </th>
                  <td role="cell" class="corner">
                    {isLeader ? (
                      <Badge tone="info">{words.roles.leader}</Badge>
                    ) : (
                      words.roles[!member.isVoter ? 'learner' : isWitness ? 'witness' : 'follower']
                    )}
                    {isPreferred && <span class="sub">{words.preferred}</span>}
                  </td>
                  <td role="cell" data-label={words.state}>
                    <State member={member} />
                  </td>
                  <td role="cell" class="num" data-label={words.lag}>
                    {lag === undefined ? '–' : format.number(lag)}
                  </td>
                  <td role="cell" class="num" data-label={words.disk}>
                    {syncMs === undefined ? '–' : `${format.number(syncMs)}\u00a0ms`}
                  </td>
                  {now.needsHardlock && (
                    <td role="cell" class="half" data-label={words.hardlock}>
                      {hardlock?.serial ? (
                        <Two first={hardlock.serial} second={words.proved(format.ago(hardlock.agoMs))} />
                      ) : (
                        <span class={isWitness ? 'quiet' : 'is-warn strong'}>{words.absent}</span>
                      )}
                    </td>
                  )}
                  <td role="cell" data-label={words.can}>
                    {isWitness ? (
                      <span class="quiet">
                        {now.needsHardlock && !hardlock?.mayLead ? words.no : words.lastResort}
                      </span>
                    ) : (
                      <Badge tone={able ? 'ok' : 'warn'}>
                        {able ? words.yes : isLeader ? words.lastResort : words.no}
                      </Badge>
                    )}
                  </td>
                  <td role="cell" class="num low" data-label={words.uptime}>
                    {uptimeMs === undefined ? '–' : format.duration(uptimeMs)}
                  </td>
                  <td role="cell" class="line">
                    <div class="row-actions">
                      {!isLeader && member.isVoter && !isWitness && (
                        <button
                          class="button small"
                          type="button"
                          disabled={!isAdmin || !able || now.leader === undefined}
                          onClick={() => onAsk('promote', member)}
                        >
                          {words.promote}
                        </button>
                      )}
                      <button
                        class="button small"
                        type="button"
                        disabled={!isAdmin || now.leader === undefined}
                        onClick={() => (drained ? void undrain(member) : onAsk('drain', member))}
                      >
                        {drained ? words.undrain : words.drain}
                      </button>
                    </div>
                  </td>
                </tr>
              )
            })}
          </tbody>
        </table>
      </section>
      {!isAdmin && <p class="panel-foot">{words.onlyAdmin}</p>}
    </div>
  )
}

function State({ member: { isAlive, isSlow, drained, state, lag } }: { member: Member }) {
  const {
    cluster: { states },
    slow,
  } = useMonitor().texts
  if (isSlow) return <Badge tone="warn">{slow.badge}</Badge>
  if (!isAlive) return <Badge tone="bad">{states.gone}</Badge>
  if (states[state] !== undefined) return <Badge tone="bad">{states[state]}</Badge>
  if (drained) return <Badge tone="idle">{states.drained}</Badge>
  if (lag === undefined) return <>–</>
  return <>{state === 'snapshot' || lag > 1_000 ? states.behind : states.current}</>
}

const changesShown = 6

/** The panel with the latest changes of the leader. */
function LeaderChanges({ now: { term } }: { now: Now }) {
  const { texts, format, server } = useMonitor()
  const { nowMs } = useLive()
  const words = texts.cluster
  const { value, reload } = useAnswer<Page<Line>>(
    server,
    `/v1/monitor/audit?kind=leader.changed&size=${changesShown}`,
  )
  useEffect(reload, [term])
  return (
    <Panel title={words.changes} aside={<a href={to('audit')}>{texts.pages.audit}</a>}>
      <div class="panel-body">
        <Pairs
          pairs={(value?.rows ?? []).map(({ atMs, name, reason, value: silent }) => [
            format.moment(atMs, nowMs(), true),
            words.changed(name, words.reasons[reason] ?? '', silent && format.duration(Number(silent))),
          ])}
        />
      </div>
    </Panel>
  )
}

function Kept({ now: { counts } }: { now: Now }) {
  const { texts, format } = useMonitor()
  const words = texts.cluster
  const names = ['sessions', 'locks', 'codes', 'semaphores', 'sequences', 'waiting'] as const
  return (
    <Panel title={words.service}>
      <div class="panel-body">
        <Pairs pairs={names.map((name) => [words[name], counts && format.number(counts[name])])} />
      </div>
    </Panel>
  )
}

function Address({ now }: { now: Now }) {
  const { texts, format } = useMonitor()
  const words = texts.cluster
  const known = now.members.filter(({ address }) => address !== undefined)
  if (known.length === 0) return null
  return (
    <Panel title={words.address}>
      <div class="panel-body">
        <Pairs
          pairs={known.map(({ name, address }) => [
            name,
            `${address!.address}, ${address!.interface}: ${words.addresses[address!.state] ?? address!.state}, ${format.ago(address!.sinceMs)}`,
          ])}
        />
      </div>
    </Panel>
  )
}

function PromoteDialog({ member, now, onClose }: { member: Member; now: Now; onClose: () => void }) {
  const { texts, format, server } = useMonitor()
  const words = texts.cluster
  const { id, name } = member
  const { sessions = 0, locks = 0 } = now.counts ?? {}
  const promote = async () => {
    await server.ask('/v1/ops/leader.transfer', { method: 'POST', body: { to: id } })
    onClose()
    toast(words.promoted(name))
  }
  return (
    <Dialog
      title={words.promoteTitle(name)}
      sub={words.promoteSub}
      will={[
        { tone: 'ok', text: words.promoteWill(name) },
        { tone: 'info', text: words.promoteStay(format.number(sessions), format.number(locks)) },
        { tone: 'warn', text: words.promotePause },
      ]}
      back={words.keep}
      action={`${words.promote} ${name}`}
      onAction={promote}
      onClose={onClose}
    />
  )
}
