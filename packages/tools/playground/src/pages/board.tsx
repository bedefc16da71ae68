import { type Format, Icon } from '@tranca/web'
import { memberIds, wire } from '../scene/cluster.ts'
import type { MemberState, Message, SceneState } from '../scene/state.ts'
import type { Texts } from '../texts/pt-br.ts'

/** Centers of the cards, in hundredths of the board; look.css has the same. */
const places: Readonly<Record<string, readonly [number, number]>> = {
  erp: [50, 9],
  n1: [16, 42],
  n2: [84, 42],
  n3: [50, 87],
}

const wires = memberIds.flatMap((a) => memberIds.filter((b) => b > a).map((b) => [a, b] as const))
/** So many of the last log entries are drawn. */
const entriesShown = 8
const mayMove = !matchMedia('(prefers-reduced-motion: reduce)').matches

export interface BoardActions {
  readonly turn: (member: MemberState) => void
  readonly hardlock: (member: MemberState) => void
  readonly wire: (a: number, b: number, isCut: boolean) => void
}

export function Board(props: { state: SceneState; texts: Texts; format: Format; actions: BoardActions }) {
  const { state, texts, format, actions } = props
  const { leader, cut, members, messages, nowMs } = state
  return (
    <div class="board">
      <svg class="wires" viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
        {leader !== undefined && <path class="link" d={line('erp', `n${leader}`)} />}
        {wires.map(([a, b]) => (
          <path key={wire(a, b)} class={cut.has(wire(a, b)) ? 'cut' : ''} d={line(`n${a}`, `n${b}`)} />
        ))}
        {mayMove && messages.map((message) => <Dot key={message.id} message={message} nowMs={nowMs} />)}
      </svg>
      <Erp state={state} texts={texts} format={format} />
      {members.map((member) => (
        <Card
          key={member.id}
          member={member}
          isLeader={member.id === leader}
          texts={texts}
          format={format}
          actions={actions}
        />
      ))}
      {wires.map(([a, b]) => {
        const isCut = cut.has(wire(a, b))
        return (
          <button
            key={wire(a, b)}
            class={`button small knife k${a}${b}`}
            type="button"
            aria-label={isCut ? texts.joinWire(a, b) : texts.cutWire(a, b)}
            onClick={() => actions.wire(a, b, isCut)}
          >
            {isCut ? texts.join : texts.cut}
          </button>
        )
      })}
    </div>
  )
}

/** What the dots and squares mean. */
export function Legend({ texts: { legend } }: { texts: Texts }) {
  return (
    <ul class="legend">
      {(['client', 'append', 'vote'] as const).map((kind) => (
        <li key={kind}>
          <svg class="wires" viewBox="0 0 12 12" aria-hidden="true">
            <path class={`dot ${kind}`} d="M6 6h.01" />
          </svg>
          {legend[kind]}
        </li>
      ))}
      {(['committed', 'open'] as const).map((kind) => (
        <li key={kind}>
          <svg class="log" viewBox="0 0 12 12" aria-hidden="true">
            <rect class={kind} x="1.5" y="2" width="9" height="8" rx="1" />
          </svg>
          {legend[kind]}
        </li>
      ))}
      <li>{legend.hardlock}</li>
    </ul>
  )
}

function line(from: string, to: string): string {
  return `M${places[from]!.join(' ')}L${places[to]!.join(' ')}`
}

/** A line without a length and with round ends is a dot, whatever the shape of the board. */
function Dot({ message, nowMs }: { message: Message; nowMs: number }) {
  const [from, to] = [places[message.from], places[message.to]]
  if (from === undefined || to === undefined) return null
  const way = Math.min(1, Math.max(0, (nowMs - message.sentMs) / (message.dueMs - message.sentMs)))
  const [x, y] = [from[0] + (to[0] - from[0]) * way, from[1] + (to[1] - from[1]) * way]
  return <path class={`dot ${message.kind}`} d={`M${x.toFixed(2)} ${y.toFixed(2)}h.01`} />
}

function Erp({ state, texts, format }: { state: SceneState; texts: Texts; format: Format }) {
  const { erp, nowMs } = state
  const waitedMs = erp.waitingSinceMs === undefined ? 0 : nowMs - erp.waitingSinceMs
  return (
    <section class={`card erp ${waitedMs > 600 || erp.isRefused ? 'waits' : ''}`} aria-label={texts.erp}>
      <h3>{texts.erp}</h3>
      <p>
        <Icon name="user" /> {erp.isLicensed ? texts.license : texts.noLicense}
      </p>
      <p>
        <Icon name="lock" /> {erp.lock === undefined ? texts.noLock : texts.holds(erp.lock.name)}
      </p>
      <p class="strong">
        {waitedMs > 600
          ? texts.waits(format.number(waitedMs / 1_000))
          : erp.isRefused
            ? texts.refused
            : erp.number && texts.invoice(erp.number.text)}
      </p>
    </section>
  )
}

function Card(props: {
  member: MemberState
  isLeader: boolean
  texts: Texts
  format: Format
  actions: BoardActions
}) {
  const { member, isLeader, texts, format, actions } = props
  const { id, isOn, hasHardlock, lastIndex, role } = member
  const { roles } = texts
  const word = !isOn
    ? roles.off
    : lastIndex === 0
      ? roles.starting
      : isLeader
        ? roles.leads
        : role === 'leader'
          ? roles.candidate
          : roles[role]
  const kind = !isOn ? 'off' : isLeader ? 'leads' : role
  return (
    <section class={`card n${id} ${kind}`} aria-label={`n${id}`}>
      <h3>
        n{id} <span>{word}</span>
      </h3>
      <Log member={member} texts={texts} format={format} />
      <div class="card-actions">
        <button
          class="button small"
          type="button"
          aria-label={isOn ? texts.turnOff(id) : texts.turnOn(id)}
          onClick={() => actions.turn(member)}
        >
          {isOn ? texts.off : texts.on}
        </button>
        <button
          class={`button small plug ${hasHardlock ? '' : 'pulled'}`}
          type="button"
          aria-label={hasHardlock ? texts.pull(id) : texts.plug(id)}
          onClick={() => actions.hardlock(member)}
        >
          <Icon name={hasHardlock ? 'ok' : 'close'} />
          {texts.hardlock}
        </button>
      </div>
    </section>
  )
}

/** The last entries of the log: full ones are committed. */
function Log({ member, texts, format }: { member: MemberState; texts: Texts; format: Format }) {
  const { lastIndex, commit, isOn } = member
  if (!isOn || lastIndex === 0) return <p class="log" />
  const first = Math.max(1, lastIndex - entriesShown + 1)
  const shown = Array.from({ length: lastIndex - first + 1 }, (_, at) => first + at)
  const done = shown.filter((index) => index <= commit).length
  return (
    <p class="log">
      <svg
        viewBox="0 0 96 10"
        role="img"
        aria-label={texts.log(format.number(done), format.number(shown.length))}
      >
        {shown.map((index, at) => (
          <rect
            key={index}
            class={index <= commit ? 'committed' : ''}
            x={at * 12 + 1}
            y="1"
            width="9"
            height="8"
            rx="1"
          />
        ))}
      </svg>
      <small>{format.number(lastIndex)}</small>
    </p>
  )
}
