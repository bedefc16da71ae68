import { Badge, Empty, Meter, Panel, Rows, toast, useLive } from '@tranca/web'
import { useState } from 'preact/hooks'
import { AskDialog } from '../ask-dialog.tsx'
import { act, to, usePortal } from '../context.ts'
import { More } from '../more.tsx'
import { PageHead } from '../page-head.tsx'
import { Trouble } from '../trouble.tsx'
import { useRead } from '../use-read.ts'

/** Versions of the terms of use, and who has not accepted the last one. */
export function EulasPage() {
  const { texts, format, me } = usePortal()
  const { nowMs } = useLive()
  const words = texts.eulas
  const { value, trouble } = useRead('eulas', {})
  const [isPublishing, setPublishing] = useState(false)
  const current = value?.eulas.find(({ fromMs }) => fromMs <= nowMs())
  return (
    <>
      <PageHead title={texts.pages.terms}>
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
          <Panel title={words.versions} foot={me.desk === 'supervisor' ? words.foot : texts.onlySupervisor}>
            {value.eulas.length === 0 ? (
              <Empty title={words.none}>{words.noneHint}</Empty>
            ) : (
              <Rows
                label={words.versions}
                columns={[
                  { title: words.version },
                  { title: texts.installations.state, look: 'corner' },
                  { title: words.from, look: 'half' },
                  { title: words.languages, look: 'half' },
                  { title: words.accepted, look: 'num' },
                  { title: words.part, isHidden: true, look: 'meter-cell line' },
                ]}
                rows={value.eulas.map((one) => ({
                  key: one.id,
                  cells: [
                    one.version,
                    one === current ? (
                      <Badge tone="ok">{words.inForce}</Badge>
                    ) : one.fromMs > nowMs() ? (
                      <Badge tone="info">{words.later}</Badge>
                    ) : (
                      <Badge tone="idle">{words.old}</Badge>
                    ),
                    format.day(one.fromMs),
                    one.language,
                    words.of(format.number(one.accepted), format.number(one.customers)),
                    <Meter
                      isFine
                      used={one.accepted}
                      total={one.customers}
                      label={format.percent(one.accepted, one.customers)}
                    />,
                  ],
                }))}
              />
            )}
          </Panel>
          {value.pending.length > 0 && (
            <Panel title={words.pending(value.pending.length)}>
              <Rows
                label={words.pending(value.pending.length)}
                columns={[{ title: texts.today.customer }, { title: texts.customers.salesman }]}
                rows={value.pending.slice(0, shownMax).map(({ id, name, salesman }) => ({
                  key: id,
                  cells: [<a href={to('desk/customers', { id })}>{name}</a>, salesman],
                }))}
              />
              <More count={value.pending.length - shownMax} />
            </Panel>
          )}
        </div>
      )}
      {isPublishing && value && (
        <PublishDialog customers={value.customers} onClose={() => setPublishing(false)} />
      )}
    </>
  )
}

const shownMax = 200
const languages = ['pt-BR', 'en'] as const

function PublishDialog({ customers, onClose }: { customers: number; onClose: () => void }) {
  const { texts, refresh } = usePortal()
  const { nowMs } = useLive()
  const words = texts.eulas
  return (
    <AskDialog
      title={words.publish}
      sub={words.publishSub}
      will={[{ tone: 'warn', text: words.publishWill(customers) }]}
      fields={[
        { name: 'version', label: words.version, hint: words.versionHint, sizeMax: 40 },
        {
          name: 'from',
          label: words.from,
          kind: 'date',
          value: new Intl.DateTimeFormat('sv-SE').format(nowMs()),
        },
        {
          name: 'usage',
          label: words.usage,
          hint: words.usageHint,
          options: [
            ['no', words.usages.no],
            ['yes', words.usages.yes],
          ],
        },
        ...languages.flatMap((language) => [
          {
            name: `text ${language}`,
            label: words.text[language],
            kind: 'area' as const,
            isOptional: language === 'en',
            sizeMax: 200_000,
          },
          {
            name: `mandatory ${language}`,
            label: words.mandatory[language],
            hint: words.lines,
            kind: 'area' as const,
            isOptional: true,
          },
          {
            name: `optional ${language}`,
            label: words.optional[language],
            hint: words.lines,
            kind: 'area' as const,
            isOptional: true,
          },
        ]),
      ]}
      action={words.publish}
      onAction={async (values) => {
        const linesOf = (name: string) =>
          (values[name] ?? '')
            .split('\n')
            .map((line) => line.trim())
            .filter((line) => line !== '')
        const given = languages.filter((language) => values[`text ${language}`] !== '')
        await act('publishEula', {
          version: values.version ?? '',
          fromMs: Date.parse(`${values.from}T00:00:00`),
          needsUsage: values.usage === 'yes',
          texts: given.map((language) => ({
            language,
            text: values[`text ${language}`] ?? '',
            mandatory: linesOf(`mandatory ${language}`),
            // The id comes from the line's position, so that a line has the same id in both languages.
            optional: linesOf(`optional ${language}`).map((text, at) => ({ id: `choice-${at + 1}`, text })),
          })),
        })
        refresh()
        toast(words.published)
        onClose()
      }}
      onClose={onClose}
    />
  )
}
