import type { ResultOf } from '@tranca/client'
import { Dialog, Notice, Panel, Rows, useAnswer, useLive } from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import { useMonitor } from './context.ts'
import { usePreview } from './preview.ts'
import { missingIn, type Rule } from './rule-difference.ts'
import { useRuleText } from './rule-parts.ts'
import { Who } from './who.tsx'

type Found = ResultOf<'license.rulesVersions'>
type Version = Found['versions'][number]

const path = '/v1/ops/license.rulesVersions'
const shownMax = 20

interface VersionsProps {
  /** The rules that are in force. */
  readonly rules: readonly Rule[]
  readonly version: number
  readonly onRestore: (rules: readonly Rule[]) => Promise<void>
}

/** The list of who changed the rules and when, with a way to restore an earlier version. */
export function RuleVersions(props: VersionsProps) {
  const { texts, format, server, me } = useMonitor()
  const { nowMs } = useLive()
  const { value: found, reload } = useAnswer<Found>(server, path)
  const [shown, setShown] = useState<Version>()
  // The list is reloaded whenever the rules change, on this page or elsewhere.
  useEffect(reload, [props.version])
  const words = texts.rules
  if (found === undefined || found.versions.length === 0) return null
  return (
    <Panel title={words.versions} foot={words.versionsFoot}>
      <Rows
        label={words.versions}
        columns={[
          { title: words.versionColumn },
          { title: texts.audit.at },
          { title: texts.audit.by, look: 'half' },
          { title: texts.pages.rules, look: 'num' },
          { title: texts.table.actions, isHidden: true, look: 'line' },
        ]}
        rows={found.versions.map((one) => ({
          key: one.version,
          look: 'two',
          cells: [
            String(one.version),
            <span title={format.exact(one.atMs)}>{format.moment(one.atMs, nowMs())}</span>,
            <Who by={one.by} />,
            format.number(one.count),
            one.version === props.version ? (
              <div class="row-actions quiet">{words.inForce}</div>
            ) : (
              <div class="row-actions">
                <button
                  class="button small quiet"
                  type="button"
                  aria-label={words.compareWith(one.version)}
                  onClick={() => setShown(one)}
                >
                  {words.compare}
                </button>
              </div>
            ),
          ],
        }))}
      />
      {shown && (
        <VersionDialog
          {...props}
          earlier={shown}
          mayRestore={me.role === 'admin'}
          onRestore={async (rules) => {
            await props.onRestore(rules)
            setShown(undefined)
          }}
          onClose={() => setShown(undefined)}
        />
      )}
    </Panel>
  )
}

/** The dialog that shows what would change if an earlier version of the rules were restored. */
function VersionDialog({
  rules,
  version,
  earlier,
  mayRestore,
  onRestore,
  onClose,
}: VersionsProps & { earlier: Version; mayRestore: boolean; onClose: () => void }) {
  const { texts, format, server } = useMonitor()
  const { nowMs } = useLive()
  const { value: found, trouble } = useAnswer<Found>(server, `${path}?version=${earlier.version}`)
  const wanted = found?.versions[0]?.rules
  const words = texts.rules
  const preview = usePreview(wanted && mayRestore ? { rules: wanted } : undefined)
  const textOf = useRuleText()
  const changes = wanted && [
    ...missingIn(rules, wanted).map((rule) => ({ rule, what: words.returns })),
    ...missingIn(wanted, rules).map((rule) => ({ rule, what: words.leaves })),
  ]
  const [seen, setSeen] = useState(version)
  const restore = async (rules: readonly Rule[]) => {
    // If the rules changed while the dialog was open, the first click is refused, so that the person reads the new
    // differences.
    setSeen(version)
    if (seen !== version) throw new Error(texts.changedMeanwhile)
    await onRestore(rules)
  }
  const canRestore = mayRestore && wanted !== undefined && changes !== undefined && changes.length > 0
  return (
    <Dialog
      title={words.restoreTitle(earlier.version)}
      sub={format.moment(earlier.atMs, nowMs())}
      {...(canRestore && preview)}
      back={canRestore ? words.keep : texts.close}
      {...(canRestore && { action: words.restore, onAction: () => restore(wanted) })}
      onClose={onClose}
    >
      {trouble !== '' && <Notice tone="bad" title={trouble} />}
      {found !== undefined && wanted === undefined && <Notice tone="warn" title={words.notKept} />}
      {changes?.length === 0 && <Notice title={words.sameRules} />}
      {changes !== undefined && changes.length > 0 && (
        <Rows
          label={words.difference}
          columns={[
            { title: words.difference },
            { title: words.kind },
            { title: words.product },
            { title: words.subject },
            { title: words.amount, look: 'num' },
          ]}
          rows={changes.slice(0, shownMax).map(({ rule, what }, at) => {
            const { kind, product, subject, amount } = textOf(rule)
            return { key: at, cells: [what, kind, product, subject, amount] }
          })}
        />
      )}
      {changes !== undefined && changes.length > shownMax && (
        <p>{texts.explain.more(changes.length - shownMax)}</p>
      )}
    </Dialog>
  )
}
