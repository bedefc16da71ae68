import { TABLE_LIMITS } from '@tranca/tool/saved-text'
import { AreaField, Dialog, Notice, toast } from '@tranca/web'
import { useMemo, useState } from 'preact/hooks'
import type { Imported } from '../server/import-named.ts'
import { chosenText } from './chosen-text.ts'
import { useMonitor } from './context.ts'
import { useNamedProduct } from './named-product.tsx'
import { usersOf } from './user-list.ts'

/** Gives units of one product to many users: logins that somebody pastes, or the first column of a CSV file. */
export function ImportDialog({ onClose }: { onClose: () => void }) {
  const { texts, format, server } = useMonitor()
  const words = texts.named
  const { chosen, field } = useNamedProduct()
  const [text, setText] = useState('')
  const [refused, setRefused] = useState<{ readonly count: number; readonly why: string }>()
  const { users, openQuote, tooWide } = useMemo(() => usersOf(text), [text])
  const assign = async () => {
    const body = { product: Number(chosen), users }
    const { refused: left } = await server.ask<Imported>('/v1/monitor/named/import', { method: 'POST', body })
    if (left.length < users.length) toast(words.imported(users.length - left.length))
    // The refused users stay in the field, so that the person can correct the list and try again.
    setText(left.map(({ user }) => user).join('\n'))
    const [first] = left
    if (first === undefined) onClose()
    else setRefused({ count: left.length, why: texts.causes[first.code] ?? first.code })
  }
  return (
    <Dialog
      title={words.importTitle}
      sub={chosen === '' ? words.noProduct : undefined}
      back={texts.cancel}
      action={chosen === '' ? undefined : words.importAction(users.length)}
      disabled={users.length === 0}
      onAction={assign}
      onClose={onClose}
    >
      {refused && <Notice tone="warn" title={words.notImported(refused.count, refused.why)} />}
      {field}
      <AreaField
        label={words.importList}
        hint={words.importHint}
        error={
          openQuote === undefined
            ? tooWide && words.importCells(tooWide.line, tooWide.limit)
            : words.importQuote(openQuote)
        }
        value={text}
        autocapitalize="none"
        onInput={(event) => setText(event.currentTarget.value)}
      />
      <label class="field">
        {words.importFile}
        <input
          type="file"
          accept=".csv,.txt,text/csv,text/plain"
          onChange={(event) => {
            const [file] = event.currentTarget.files ?? []
            if (file !== undefined)
              void chosenText(file, format.language, TABLE_LIMITS).then((read) => setText(read ?? ''))
          }}
        />
      </label>
    </Dialog>
  )
}
