import { readUpload, TABLE_LIMITS } from '@tranca/tool/saved-text'
import { Dialog, Empty, go, Problem, SearchField, TextField, toast } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { ContractChange, Question } from '../../api/index.ts'
import { act, to, usePortal } from '../context.ts'
import { ExportLink, PageHead } from '../page-head.tsx'
import type { PageProps } from '../page-props.ts'
import { isChangedMeanwhile, refusalText } from '../refusal-text.ts'
import { useProductNames } from '../use-product-names.ts'
import { ContractPage } from './contract.tsx'
import { ContractChanges } from './contract-changes.tsx'
import { contractColumns } from './contract-columns.tsx'
import { ContractDialog } from './contract-dialog.tsx'
import { readContracts } from './contract-file.ts'
import { emptyForm } from './contract-form.ts'
import { importErrorText } from './import-error.ts'
import { DeskTable } from './list-page.tsx'

export function ContractsPage({ query }: PageProps) {
  const id = query.get('id')
  return id === null ? <All query={query} /> : <ContractPage key={id} id={id} />
}

function All({ query: given }: PageProps) {
  const { texts, format, me } = usePortal()
  const words = texts.contracts
  const query = new URLSearchParams(given)
  query.delete('import')
  const [isImporting, setImporting] = useState(given.has('import'))
  const [isCreating, setCreating] = useState(false)
  const productName = useProductNames()
  /** The count of imports. A change of it rebuilds the list, which then shows the imported contracts in their order. */
  const [imports, setImports] = useState(0)
  return (
    <>
      <PageHead title={texts.pages.contracts}>
        <ExportLink list="contracts" query={query} />
        <button
          class="button"
          type="button"
          disabled={me.desk === 'reader'}
          onClick={() => setCreating(true)}
        >
          {texts.contractPage.create}
        </button>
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
        columns={contractColumns({ texts, format, productName })}
      />
      {isCreating && (
        <ContractDialog
          form={emptyForm}
          isNew
          onSaved={(id) => go(to('desk/contracts', { id }))}
          onClose={() => setCreating(false)}
        />
      )}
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

/** The dialog that shows what an import would change, and then imports the contracts. */
function ImportDialog({ onImport, onClose }: { onImport: () => void; onClose: () => void }) {
  const { texts, format, refresh } = usePortal()
  const words = texts.contracts
  const [question, setQuestion] = useState<Question<'importContracts'>>()
  const [changes, setChanges] = useState<readonly ContractChange[]>()
  const [problem, setProblem] = useState<string>()
  const [chosen, setChosen] = useState<File>()
  const look = async (file: File | undefined) => {
    setChosen(file)
    setChanges(undefined)
    setProblem(undefined)
    if (file === undefined) return
    try {
      const read = readContracts(await readUpload(file, TABLE_LIMITS))
      if ('problem' in read)
        return setProblem(words.unreadable(read.line, words.problems[read.problem], read.value))
      // In a table, an absent column or an empty cell changes nothing.
      const asked = { contracts: read.contracts, keepOverdraft: read.lines !== undefined }
      const answer = await act('importContracts', { ...asked, preview: true }).catch((error: unknown) => {
        const text = error instanceof Problem ? importErrorText(error.fields, read, texts) : undefined
        setProblem(text ?? refusalText(error, texts, format))
      })
      setQuestion(answer ? { ...asked, version: answer.version } : undefined)
      setChanges(answer?.changes)
    } catch (error) {
      setProblem(refusalText(error, texts, format))
    }
  }
  const news = changes?.filter(({ kind }) => kind !== 'same') ?? []
  return (
    <Dialog
      title={words.import}
      sub={words.importSub}
      back={texts.cancel}
      action={changes === undefined ? words.import : words.importNow(news.length)}
      disabled={news.length === 0}
      onAction={async () => {
        try {
          await act('importContracts', question!)
        } catch (error) {
          if (isChangedMeanwhile(error)) await look(chosen)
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
      {changes !== undefined &&
        (news.length === 0 ? (
          <Empty title={words.same(changes.length)} />
        ) : (
          <ContractChanges changes={news} />
        ))}
    </Dialog>
  )
}
