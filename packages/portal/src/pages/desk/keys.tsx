import { Badge, Empty, Notice, Panel, Rows, Two } from '@tranca/web'
import type { LackingCluster } from '../../api/index.ts'
import { to, usePortal } from '../context.ts'
import { saveFile } from '../files.ts'
import { PageHead } from '../page-head.tsx'
import { Trouble } from '../trouble.tsx'
import { useRead } from '../use-read.ts'

/** The keys that sign authorizations. They live in a process of their own: the portal never sees them. */
export function KeysPage() {
  const { texts, format } = usePortal()
  const words = texts.keys
  const { value, trouble } = useRead('keys', {})
  return (
    <>
      <PageHead title={texts.pages.keys} />
      <Trouble error={trouble} />
      {value && (
        <div class="stack">
          {!value.isUp && (
            <Notice tone="bad" title={words.down}>
              <p>{words.downHint}</p>
            </Notice>
          )}
          <Panel title={words.all} foot={words.foot}>
            {value.keys.length === 0 ? (
              <Empty title={words.none} />
            ) : (
              <Rows
                label={words.all}
                columns={[
                  { title: words.key },
                  { title: texts.installations.state, look: 'corner' },
                  { title: words.since, look: 'half' },
                  { title: texts.table.actions, isHidden: true, look: 'line' },
                ]}
                rows={value.keys.map(({ keyId, state, sinceMs, publicKey, succeeds }) => ({
                  key: keyId,
                  look: 'two',
                  cells: [
                    <Two
                      first={<span class="code">{keyId}</span>}
                      second={succeeds && words.succeeds(succeeds)}
                    />,
                    <Badge tone={state === 'signs' ? 'ok' : 'idle'}>{words.states[state]}</Badge>,
                    format.exact(sinceMs),
                    <div class="row-actions">
                      <button
                        class="button small quiet"
                        type="button"
                        aria-label={`${words.save} ${keyId}`}
                        onClick={() => saveFile(`vendor-${keyId.slice(0, 8)}.pem`, publicKey)}
                      >
                        {words.save}
                      </button>
                    </div>,
                  ],
                }))}
              />
            )}
          </Panel>
          {value.lackingCount > 0 && (
            <Lacking clusters={value.lacking} count={value.lackingCount} following={value.followingCount} />
          )}
        </div>
      )}
    </>
  )
}

function Lacking({
  clusters,
  count,
  following,
}: {
  clusters: readonly LackingCluster[]
  count: number
  following: number
}) {
  const { texts, format } = usePortal()
  const words = texts.lacking
  const title = words.title(format.number(count))
  const cut =
    clusters.length < count ? `${words.cut(format.number(clusters.length), format.number(count))} ` : ''
  const badgeOf = ({ isCutOff, remedy }: LackingCluster) => {
    if (isCutOff) return <Badge tone="bad">{words.cutOff}</Badge>
    if (remedy === 'none') return <Badge tone="ok">{words.follows}</Badge>
    return <Badge tone="warn">{words.earlier}</Badge>
  }
  return (
    <Panel title={title} foot={cut + words.foot(format.number(following), format.number(count - following))}>
      <Rows
        label={title}
        columns={[
          { title: texts.installations.about },
          { title: words.trusts, look: 'wrap line' },
          { title: words.needs, look: 'wrap line' },
          { title: texts.installations.state, look: 'corner' },
        ]}
        rows={clusters.map(({ installation, alias, customerName, keyIds, remedy }, at) => ({
          key: installation,
          look: 'two',
          cells: [
            <Two
              first={<a href={to('desk/installations', { id: installation })}>{alias}</a>}
              second={customerName}
            />,
            keyIds.length === 0 ? words.unknown : <span class="code">{keyIds.join(', ')}</span>,
            words.remedies[remedy],
            badgeOf(clusters[at]!),
          ],
        }))}
      />
    </Panel>
  )
}
