import { readUpload, TABLE_LIMITS } from '@tranca/tool/saved-text'
import { Badge, Dialog, Empty, go, Notice, Rows, SearchField, TextField, toast } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { ContractChange, ImportedContract } from '../../api/index.ts'
import { act, to, usePortal } from '../context.ts'
import { ExportLink, PageHead } from '../page-head.tsx'
import type { PageProps } from '../page-props.ts'
import { refusalText } from '../refusal-text.ts'
import { contractColumns } from './contract-columns.tsx'
import { readContracts } from './contract-file.ts'
import { DeskTable } from './list-page.tsx'

export function ContractsPage({ query: given }: PageProps) {
  const { texts, format, me } = usePortal()
  const words = texts.contracts
  const query = new URLSearchParams(given)
  query.delete('import')
  const [isImporting, setImporting] = useState(given.has('import'))
  /** A new list shows what was imported at its place. */
  const [imports, setImports] = useState(0)
  return (
    <>
      <PageHead title={texts.pages.contracts}>
        <ExportLink list="contracts" query={query} />
        <button
          class="button main"
          type="button"
          disabled={me.desk === 'reader'}
          onClick={() => setImporting(true)}
        >
          {words.import}
        </button>
      </PageHead>
      <DeskTable
        key={imports}
        list="contracts"
        title={texts.pages.contracts}
        query={query}
        fixed={{ sort: query.get('sort') ?? 'contract' }}
        rowKey={({ contract }) => contract}
        rowLook={({ over }) => `two ${over.length > 0 ? 'full' : ''}`}
        words={words}
        bar={() => (
          <SearchField
            name="find"
            label={words.find}
            value={query.get('find') ?? ''}
            hint={words.find}
            look="find"
          />
        )}
        columns={contractColumns(texts, format)}
      />
      {isImporting && (
        <ImportDialog
          onImport={() => setImports(imports + 1)}
          onClose={() => {
            setImporting(false)
            if (given.has('import')) go(to('desk/contracts'), true)
          }}
        />
      )}
    </>
  )
}

/** First what would change, then the change. */
function ImportDialog({ onImport, onClose }: { onImport: () => void; onClose: () => void }) {
  const { texts, format, refresh } = usePortal()
  const words = texts.contracts
  const [contracts, setContracts] = useState<readonly ImportedContract[]>()
  const [changes, setChanges] = useState<readonly ContractChange[]>()
  const [problem, setProblem] = useState<string>()
  const look = async (file: File | undefined) => {
    setChanges(undefined)
    setProblem(undefined)
    if (file === undefined) return
    try {
      const read = readContracts(await readUpload(file, TABLE_LIMITS))
      if ('problem' in read)
        return setProblem(words.unreadable(read.line, words.problems[read.problem], read.value))
      const answer = await act('importContracts', { contracts: read.contracts, preview: true })
      setContracts(read.contracts)
      setChanges(answer.changes)
    } catch (error) {
      setProblem(refusalText(error, texts, format))
    }
  }
  const news = changes?.filter(({ kind }) => kind !== 'same') ?? []
  const over = news.filter((one) => one.over.length > 0)
  return (
    <Dialog
      title={words.import}
      sub={words.importSub}
      back={texts.cancel}
      deed={changes === undefined ? words.import : words.importNow(news.length)}
      disabled={news.length === 0}
      onDeed={async () => {
        try {
          await act('importContracts', { contracts: contracts! })
        } catch (error) {
          throw new Error(refusalText(error, texts, format))
        }
        onImport()
        refresh()
        toast(words.imported(news.length))
        onClose()
      }}
      onClose={onClose}
    >
      <TextField
        type="file"
        accept=".csv,.json,text/csv,application/json"
        label={words.file}
        hint={words.fileHint}
        error={problem}
        onChange={(event) => void look(event.currentTarget.files?.[0])}
      />
      {over.length > 0 && (
        <Notice tone="warn" title={words.overTitle(over.length)}>
          <p>{words.overHint}</p>
        </Notice>
      )}
      {changes !== undefined &&
        (news.length === 0 ? (
          <Empty title={words.same(changes.length)} />
        ) : (
          <Rows
            label={words.differences}
            columns={[
              { title: words.contract },
              { title: words.state, look: 'corner' },
              { title: words.differences, look: 'wrap line' },
            ]}
            rows={news.map(({ contract, kind, changes: fields, over: products }) => ({
              key: contract,
              look: products.length > 0 ? 'full' : '',
              cells: [
                contract,
                <Badge tone={kind === 'new' ? 'ok' : 'info'}>{words.kinds[kind]}</Badge>,
                <>
                  {fields.map(({ field, from, to: after }) => (
                    <span class="sub" key={field}>
                      {words.fields[field] ?? field.replace(/^product /, `${words.product} `)}: {from ?? '–'}{' '}
                      → {after ?? '–'}
                    </span>
                  ))}
                  {products.length > 0 && <span class="sub is-bad">{words.overOf(products.join(', '))}</span>}
                </>,
              ],
            }))}
          />
        ))}
    </Dialog>
  )
}
