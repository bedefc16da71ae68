import { MIB, readUpload } from '@tranca/tool/saved-text'
import { Dialog, Empty, Notice, Pairs, Panel, Problem, Rows, TextField, toast } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { RouteAnswer, StoppedContract } from '../../api/index.ts'
import { act, read, usePortal } from '../context.ts'
import { saveFile } from '../files.ts'
import { More } from '../more.tsx'
import { PageHead } from '../page-head.tsx'
import { isChangedMeanwhile, refusalText } from '../refusal-text.ts'
import { Trouble } from '../trouble.tsx'
import { useRead } from '../use-read.ts'
import { namesIn } from './catalog-names.ts'
import { fieldErrorText } from './import-error.ts'

/** Products and features that contracts are made of. */
export function CatalogPage() {
  const { texts, format, me } = usePortal()
  const words = texts.catalog
  const { value, trouble } = useRead('catalog', {})
  const [isPublishing, setPublishing] = useState(false)
  const { current, earlier = [], text = '' } = value ?? {}
  /** The catalog is read again for the download, because somebody may have just published another one. */
  const download = async () => {
    try {
      saveFile('catalog.json', (await read('catalog', {})).text)
    } catch (error) {
      toast(refusalText(error, texts, format), '', 'bad')
    }
  }
  return (
    <>
      <PageHead title={texts.pages.catalog}>
        <button class="button" type="button" disabled={text === ''} onClick={() => void download()}>
          {words.download}
        </button>
        <button
          class="button main"
          type="button"
          disabled={me.desk !== 'supervisor'}
          onClick={() => setPublishing(true)}
        >
          {words.publish}
        </button>
      </PageHead>
      <Trouble error={trouble} />
      {value && (
        <div class="stack">
          {current === undefined ? (
            <Notice title={words.sample}>
              <p>{words.sampleHint}</p>
            </Notice>
          ) : (
            <Panel
              title={words.current(current.name, current.version)}
              foot={me.desk === 'supervisor' ? undefined : texts.onlySupervisor}
            >
              <div class="panel-body">
                <Pairs
                  pairs={[
                    [words.products, format.number(current.products)],
                    [words.features, format.number(current.features)],
                    [words.published, `${format.exact(current.publishedMs)}, ${current.by}`],
                  ]}
                />
              </div>
            </Panel>
          )}
          {earlier.length > 0 && (
            <Panel title={words.earlier}>
              <Rows
                label={words.earlier}
                columns={[
                  { title: words.version },
                  { title: words.published, look: 'half' },
                  { title: texts.history.by, look: 'half' },
                  { title: words.products, look: 'num' },
                ]}
                rows={earlier.map(({ version, publishedMs, by, products }) => ({
                  key: version,
                  cells: [version, format.exact(publishedMs), by, format.number(products)],
                }))}
              />
              <More count={earlier.at(-1)!.version - 1} />
            </Panel>
          )}
        </div>
      )}
      {isPublishing && <PublishDialog onClose={() => setPublishing(false)} />}
    </>
  )
}

/** The dialog that shows what a new catalog changes, and for which contracts, and then publishes it. */
function PublishDialog({ onClose }: { onClose: () => void }) {
  const { texts, format, refresh } = usePortal()
  const words = texts.catalog
  const [seen, setSeen] = useState<{
    file: File
    text: string
    version: number
    names: ReadonlyMap<string, string>
  }>()
  const [found, setFound] = useState<RouteAnswer<'publishCatalog'>>()
  const [problem, setProblem] = useState<string>()
  const [stopped, setStopped] = useState<{
    readonly contracts: readonly StoppedContract[]
    readonly count: number
  }>()
  const look = async (file: File | undefined) => {
    setFound(undefined)
    setProblem(undefined)
    setStopped(undefined)
    if (file === undefined) return
    try {
      const text = await readUpload(file, { sizeMax: 4 * MIB })
      const { current, text: before } = await read('catalog', {})
      const answer = await act('publishCatalog', { text, preview: true }).catch((error: unknown) => {
        if (!isInvalid(error) || !Array.isArray(error.fields.contracts)) throw error
        setStopped({ contracts: error.fields.contracts, count: Number(error.fields.count) })
        return undefined
      })
      setSeen({ file, text, version: current?.version ?? 0, names: namesIn([before, text]) })
      setFound(answer)
    } catch (error) {
      setProblem(isInvalid(error) ? fieldErrorText(error.fields, texts) : refusalText(error, texts, format))
    }
  }
  const causeOf = ({ cause, product }: StoppedContract) =>
    words.stopCauses[cause](`${seen?.names.get(`product ${product}`) ?? ''} (${product})`.trim())
  return (
    <Dialog
      title={words.publish}
      sub={words.publishSub}
      back={texts.cancel}
      action={words.publish}
      disabled={found === undefined || found.changes.length === 0}
      onAction={async () => {
        try {
          await act('publishCatalog', { text: seen!.text, version: seen!.version })
        } catch (error) {
          // A contract that was saved after the preview may not fit the catalog.
          if (isInvalid(error)) return look(seen!.file)
          if (isChangedMeanwhile(error)) await look(seen!.file)
          throw new Error(refusalText(error, texts, format))
        }
        refresh()
        toast(words.isPublished, words.atRefresh)
        onClose()
      }}
      onClose={onClose}
    >
      <TextField
        type="file"
        accept=".json,application/json"
        label={words.file}
        error={problem}
        onChange={(event) => void look(event.currentTarget.files?.[0])}
      />
      {stopped && (
        <Notice tone="bad" title={words.stops(stopped.count)}>
          <p>{words.stopsHint}</p>
          <ul class="dots">
            {[...Map.groupBy(stopped.contracts, causeOf)].map(([cause, contracts]) => (
              <li key={cause}>
                {contracts.map(({ contract }) => contract).join(', ')}: {cause}
              </li>
            ))}
            {stopped.count > stopped.contracts.length && (
              <li>{words.more(stopped.count - stopped.contracts.length)}</li>
            )}
          </ul>
        </Notice>
      )}
      {found &&
        (found.changes.length === 0 ? (
          <Empty title={words.same} />
        ) : (
          <>
            <Notice
              tone={found.contracts.length > 0 ? 'warn' : 'info'}
              title={words.touches(found.contracts.length)}
            >
              <p>{found.contracts.slice(0, shownMax).join(', ')}</p>
              {found.contracts.length > shownMax && <p>{words.more(found.contracts.length - shownMax)}</p>}
            </Notice>
            <ul class="dots">
              {found.changes.slice(0, shownMax).map((change) => (
                <li key={change}>
                  {[words.change(change), seen?.names.get(change.replace(/ \S+$/, ''))]
                    .filter(Boolean)
                    .join(': ')}
                </li>
              ))}
              {found.changes.length > shownMax && <li>{words.more(found.changes.length - shownMax)}</li>}
            </ul>
          </>
        ))}
    </Dialog>
  )
}

const shownMax = 20

const isInvalid = (error: unknown): error is Problem => error instanceof Problem && error.kind === 'invalid'
