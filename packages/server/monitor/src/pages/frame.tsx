import {
  Badge,
  Brand,
  Dialog,
  Empty,
  Icon,
  type Language,
  LanguageButton,
  LanguageField,
  Notice,
  Pairs,
  ThemeField,
  type Tone,
  useLive,
} from '@tranca/web'
import { useState } from 'preact/hooks'
import { Banners } from './banners.tsx'
import { base, useMonitor } from './context.ts'
import { Menu, Tabs } from './menu.tsx'
import type { MonitorPage } from './pages.ts'
import { PasswordDialog } from './password.tsx'
import { RefreshButton } from './refresh.tsx'

interface FrameProps {
  readonly page: MonitorPage | undefined
  readonly title: string
  readonly query: URLSearchParams
  /** The server has newer pages than this tab. */
  readonly isOutdated: boolean
  readonly onLanguage: (language: Language) => void
  readonly onLeave: () => void
}

/** The frame around every page: the state of the service, the menu, and a notice while there is no leader. */
export function Frame({ page, title, query, isOutdated, onLanguage, onLeave }: FrameProps) {
  const { texts, isStale } = useMonitor()
  const View = page?.view
  return (
    <>
      <a class="skip" href="#page">
        {texts.skip}
      </a>
      <Header onLanguage={onLanguage} onLeave={onLeave} />
      <div class="frame">
        <Menu page={page} />
        <main class="page" id="page" tabIndex={-1} data-stale={isStale || undefined}>
          {isOutdated && <Outdated />}
          {!page?.hasVerdict && (
            <div class="stack first">
              <Banners />
            </div>
          )}
          {page && <Tabs page={page} />}
          {View === undefined ? (
            <Empty
              title={title}
              action={
                <a class="button" href={base}>
                  {texts.pages.overview}
                </a>
              }
            >
              {texts.soonHint}
            </Empty>
          ) : (
            <View query={query} />
          )}
        </main>
      </div>
    </>
  )
}

const tones: Readonly<Record<string, Tone>> = {
  valid: 'ok',
  contingency: 'warn',
  expired: 'bad',
  restricted: 'bad',
  emergency: 'emergency',
}

function Header({ onLanguage, onLeave }: Pick<FrameProps, 'onLanguage' | 'onLeave'>) {
  const { texts, format, now, me } = useMonitor()
  const { nowMs } = useLive()
  const [open, setOpen] = useState<'license' | 'account'>()
  const { header, states } = texts
  const validity = now?.validity
  const state =
    now !== undefined && now.leader === undefined && !now.isSlow ? 'noLeader' : (validity?.state ?? 'valid')
  const leader = now?.members.find(({ name }) => name === now.leader)
  return (
    <header class="top" data-state={state}>
      <Brand href={base} />
      <dl class="facts" aria-label={header.facts}>
        <div class="cluster">
          <dt>{header.cluster}</dt>
          <dd>
            <b>{now?.cluster}</b>
          </dd>
        </div>
        <div>
          <dt>{header.leader}</dt>
          <dd>
            {now === undefined ? (
              <span class="bone short" />
            ) : now.isSlow ? (
              <>
                <b>{now.leader ?? '–'}</b> <Badge tone="warn">{texts.slow.badge}</Badge>
              </>
            ) : now.leader === undefined ? (
              <>
                <Badge tone="warn">{header.noLeader}</Badge> {format.ago(now.withoutLeaderMs)}
              </>
            ) : (
              <b>{now.leader}</b>
            )}
          </dd>
        </div>
        <div>
          <dt>{header.license}</dt>
          <dd>
            {validity && (
              <Badge tone={tones[validity.state] ?? 'idle'}>{states[validity.state] ?? validity.state}</Badge>
            )}
            {validity && validity.endMs > 0 && (
              <>
                {header.until(format.calendarDay(validity.coveredUntil ?? validity.validUntil))}
                {validity.endMs > nowMs() && (
                  <span class="quiet hide-narrow">
                    {header.left(format.duration(validity.endMs - nowMs()))}
                  </span>
                )}
              </>
            )}
          </dd>
        </div>
        <div class="medium">
          <dt>{header.validation}</dt>
          <dd>
            {validity && (validity.onlineMs ? format.moment(validity.onlineMs, nowMs()) : header.never)}
            {validity?.failure && <Badge tone="warn">{header.failed}</Badge>}
          </dd>
        </div>
        <div class="wide">
          <dt>{header.hardlock}</dt>
          <dd>
            {now !== undefined &&
              (!now.needsHardlock
                ? header.none
                : leader !== undefined &&
                  (leader.hardlock?.mayLead ? header.proved(leader.name) : header.unproved(leader.name)))}
          </dd>
        </div>
      </dl>
      <div class="top-actions">
        <RefreshButton look="small hide-narrow" />
        <IconButton icon="balloon" label={header.balloon} onClick={() => setOpen('license')} />
        <LanguageButton look="hide-narrow" texts={texts} onLanguage={onLanguage} />
        <IconButton
          icon="user"
          label={header.account(me.name || texts.signIn.roles[me.role]!)}
          onClick={() => setOpen('account')}
        />
      </div>
      <a class="button quiet icon-only menu-button" href="#nav" aria-label={texts.menu}>
        <Icon name="menu" />
      </a>
      {open === 'license' && <LicenseDetails onClose={() => setOpen(undefined)} />}
      {open === 'account' && (
        <Account onClose={() => setOpen(undefined)} onLanguage={onLanguage} onLeave={onLeave} />
      )}
    </header>
  )
}

function IconButton({
  icon,
  label,
  onClick,
}: {
  icon: 'balloon' | 'user'
  label: string
  onClick: () => void
}) {
  return (
    <button class="button quiet icon-only" type="button" aria-label={label} title={label} onClick={onClick}>
      <Icon name={icon} />
    </button>
  )
}

function LicenseDetails({ onClose }: { onClose: () => void }) {
  const { texts, format, now } = useMonitor()
  const { nowMs } = useLive()
  const { header } = texts
  const validity = now?.validity
  return (
    <Dialog title={header.balloon} back={texts.close} onClose={onClose}>
      {validity === undefined || validity.serial === 0 ? (
        <Notice title={texts.overview.noKey}>
          <p>{texts.overview.noKeyHint}</p>
        </Notice>
      ) : (
        <Pairs
          pairs={[
            [header.customer, validity.customer],
            [header.installation, <span class="code">{validity.installationId}</span>],
            [header.serial, validity.serial],
            [header.firstDay, format.calendarDay(validity.validFrom)],
            [header.lastDay, format.calendarDay(validity.validUntil)],
            [header.validation, validity.onlineMs ? format.exact(validity.onlineMs) : header.never],
            [
              header.failure,
              validity.failure && (header.failures[validity.failure.cause] ?? validity.failure.reason),
            ],
            [header.next, validity.failure && format.moment(validity.failure.nextMs, nowMs())],
            [header.emergencies, header.emergenciesOf(validity.emergencies.length)],
          ]}
        />
      )}
    </Dialog>
  )
}

function Account({
  onClose,
  onLanguage,
  onLeave,
}: Pick<FrameProps, 'onLanguage' | 'onLeave'> & { onClose: () => void }) {
  const { texts, format, me, server } = useMonitor()
  const { signIn } = texts
  const leave = async () => {
    await server.ask('/v1/sign-out', { method: 'POST' })
    onLeave()
  }
  const [isChanging, setChanging] = useState(false)
  if (isChanging) return <PasswordDialog onClose={onClose} />
  return (
    <Dialog
      title={me.name || texts.header.account('')}
      sub={signIn.roles[me.role] ?? me.role}
      back={texts.close}
      action={signIn.leave}
      onAction={leave}
      onClose={onClose}
    >
      <ThemeField words={signIn} />
      <LanguageField label={signIn.language} language={format.language} onLanguage={onLanguage} />
      {me.method === 'password' && (
        <div>
          <button class="button" type="button" onClick={() => setChanging(true)}>
            {texts.password.change}
          </button>
        </div>
      )}
      {me.method === 'directory' && (
        <Notice title={texts.password.inDirectory}>
          <p>{me.passwordHelp ?? texts.password.inDirectoryHint}</p>
        </Notice>
      )}
    </Dialog>
  )
}

function Outdated() {
  const { outdated } = useMonitor().texts
  return (
    <div class="first">
      <Notice
        title={outdated.title}
        action={
          <button class="button small" type="button" onClick={() => location.reload()}>
            {outdated.reload}
          </button>
        }
      >
        <p>{outdated.hint}</p>
      </Notice>
    </div>
  )
}
