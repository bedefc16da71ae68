import { Badge, Empty, go, Pairs, Panel, Rows, SearchField, Two, toast, useLive } from '@tranca/web'
import { useState } from 'preact/hooks'
import { AskDialog } from '../ask-dialog.tsx'
import { act, to, usePortal } from '../context.ts'
import { DemandPanel } from '../demand-panel.tsx'
import { mostNeeded } from '../demand-text.ts'
import { FeaturesPanel } from '../features-panel.tsx'
import { HistoryPanel } from '../history.tsx'
import { ExportLink, PageHead } from '../page-head.tsx'
import type { PageProps } from '../page-props.ts'
import { StateBadge } from '../states.tsx'
import { Trouble } from '../trouble.tsx'
import { useProductNames } from '../use-product-names.ts'
import { useRead } from '../use-read.ts'
import { contractColumns } from './contract-columns.tsx'
import { ContractDialog } from './contract-dialog.tsx'
import { emptyForm } from './contract-form.ts'
import { CustomerPeople } from './customer-people.tsx'
import { LinkDialog } from './link-dialog.tsx'
import { DeskTable } from './list-page.tsx'
import { MergeDialog } from './merge-dialog.tsx'

export function CustomersPage({ query }: PageProps) {
  const id = query.get('id')
  return id === null ? <All query={query} /> : <One key={id} id={id} />
}

function All({ query: given }: PageProps) {
  const { texts, format, me, refresh } = usePortal()
  const words = texts.customers
  const query = new URLSearchParams(given)
  query.delete('new')
  const [isCreating, setCreating] = useState(given.has('new'))
  const close = () => {
    setCreating(false)
    if (given.has('new')) go(to('desk/customers'), true)
  }
  return (
    <>
      <PageHead title={texts.pages.customers}>
        <ExportLink list="customers" query={query} />
        <button
          class="button main"
          type="button"
          disabled={me.desk === 'reader'}
          onClick={() => setCreating(true)}
        >
          {words.create}
        </button>
      </PageHead>
      <DeskTable
        list="customers"
        title={texts.pages.customers}
        query={query}
        fixed={{ sort: query.get('sort') ?? 'name' }}
        rowKey={({ id }) => id}
        rowLook={() => 'two'}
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
        columns={[
          {
            name: 'name',
            title: words.name,
            sorted: true,
            look: 'lead',
            cell: ({ id, name }) => (
              <Two first={<a href={to('desk/customers', { id })}>{name}</a>} second={id} />
            ),
          },
          {
            name: 'worst',
            title: words.worst,
            sorted: true,
            look: 'corner',
            cell: ({ worst }) => (worst ? <StateBadge state={worst} /> : <span class="quiet">–</span>),
          },
          {
            name: 'taxIds',
            title: words.taxIds,
            look: 'half',
            cell: ({ taxIds }) => (
              <Two first={taxIds[0]} second={taxIds.length > 1 ? words.andMore(taxIds.length - 1) : ''} />
            ),
          },
          {
            name: 'salesman',
            title: words.salesman,
            sorted: true,
            look: 'half low',
            cell: ({ salesman }) => salesman,
          },
          {
            name: 'contracts',
            title: words.contracts,
            sorted: true,
            look: 'num',
            cell: ({ contracts }) => format.number(contracts),
          },
          {
            name: 'installations',
            title: words.installations,
            sorted: true,
            look: 'num',
            cell: ({ installations }) => format.number(installations),
          },
          {
            name: 'eula',
            title: words.eula,
            sorted: true,
            look: 'half',
            cell: ({ eula }) => (
              <Badge tone={eula === 'accepted' ? 'ok' : eula === 'pending' ? 'warn' : 'idle'}>
                {words.eulas[eula]}
              </Badge>
            ),
          },
        ]}
      />
      {isCreating && (
        <AskDialog
          title={words.createTitle}
          fields={[
            { name: 'id', label: words.id, hint: words.idHint, sizeMax: 60 },
            { name: 'name', label: words.name },
            { name: 'taxId', label: words.taxId },
            { name: 'salesman', label: words.salesman, isOptional: true },
          ]}
          action={words.create}
          onAction={async ({ id = '', name = '', taxId = '', salesman = '' }) => {
            await act('createCustomer', {
              id,
              name,
              ...(salesman !== '' && { salesman }),
              companies: [{ taxId, name }],
            })
            setCreating(false)
            refresh()
            toast(words.created(name), words.createdHint)
            go(to('desk/customers', { id }))
          }}
          onClose={close}
        />
      )}
    </>
  )
}

function One({ id }: { id: string }) {
  const { texts, format, me, refresh } = usePortal()
  const { nowMs } = useLive()
  const words = texts.customers
  const { value: one, trouble } = useRead('customer', { customer: id })
  const { value: demand } = useRead('customerDemand', { customer: id })
  const productName = useProductNames()
  const [action, setAction] = useState<'administrator' | 'merge' | 'contract'>()
  const [invited, setInvited] = useState<string>()
  if (one === undefined) {
    return (
      <>
        <PageHead title={texts.pages.customers} />
        <Trouble error={trouble} />
      </>
    )
  }
  const close = () => setAction(undefined)
  const columns = contractColumns({ texts, format, productName }).filter(({ name }) => name !== 'customer')
  return (
    <>
      <PageHead title={one.name} aside={one.id}>
        <a class="button quiet" href={to('desk/customers')}>
          {words.back}
        </a>
        <button
          class="button"
          type="button"
          disabled={me.desk !== 'supervisor'}
          title={me.desk === 'supervisor' ? undefined : texts.onlySupervisor}
          onClick={() => setAction('merge')}
        >
          {words.merge}
        </button>
        <button
          class="button"
          type="button"
          disabled={me.desk === 'reader'}
          onClick={() => setAction('administrator')}
        >
          {words.administrator}
        </button>
        <button
          class="button"
          type="button"
          disabled={me.desk === 'reader'}
          onClick={() => setAction('contract')}
        >
          {texts.contractPage.create}
        </button>
      </PageHead>
      <div class="stack">
        <Panel title={words.about}>
          <div class="panel-body">
            <Pairs
              pairs={[
                [words.salesman, one.salesman],
                [words.eula, words.eulas[one.eula]],
                ...(one.employees === undefined
                  ? []
                  : [[texts.companySize.employees, format.number(one.employees)] as const]),
                ...one.companies.map(({ taxId, name }) => [taxId, name] as const),
              ]}
            />
          </div>
        </Panel>
        <CustomerPeople customer={one} />
        <Panel title={texts.pages.contracts}>
          {one.contractList.length === 0 ? (
            <Empty
              title={words.noContract}
              action={
                <a class="button" href={to('desk/contracts', { import: 1 })}>
                  {texts.contracts.import}
                </a>
              }
            />
          ) : (
            <Rows
              label={texts.pages.contracts}
              columns={columns.map(({ title, heard, look = '' }) => ({
                title: heard ?? title,
                isHidden: title === '',
                look,
              }))}
              rows={one.contractList.map((contract) => ({
                key: contract.contract,
                look: contract.over.length > 0 ? 'full' : '',
                cells: columns.map(({ cell }) => cell(contract)),
              }))}
            />
          )}
        </Panel>
        <Panel title={texts.pages.installations}>
          {one.installationList.length === 0 ? (
            <Empty title={words.noInstallation}>{words.noInstallationHint}</Empty>
          ) : (
            <Rows
              label={texts.pages.installations}
              columns={[
                { title: texts.installations.name },
                { title: texts.installations.state, look: 'corner' },
                { title: texts.installations.cluster, look: 'half' },
                { title: texts.installations.lastRefresh, look: 'half' },
                { title: texts.installations.validUntil, look: 'num' },
              ]}
              rows={one.installationList.map((each) => ({
                key: each.id,
                look: 'two',
                cells: [
                  <Two
                    first={<a href={to('desk/installations', { id: each.id })}>{each.alias}</a>}
                    second={<span class="code">{each.id}</span>}
                  />,
                  <StateBadge state={each.state} />,
                  each.cluster ?? '–',
                  each.lastRefreshMs === undefined
                    ? texts.installations.never
                    : format.moment(each.lastRefreshMs, nowMs()),
                  each.validUntil ? format.columnDay(each.validUntil) : '–',
                ],
              }))}
            />
          )}
        </Panel>
        {demand && demand.products.length > 0 && <DemandPanel products={mostNeeded(demand.products)} />}
        {demand && <FeaturesPanel products={demand.products} />}
        <HistoryPanel
          history={one.history}
          installations={one.installationList.map(({ id, alias }) => ({ installation: id, alias }))}
        />
      </div>
      {action === 'contract' && (
        <ContractDialog
          form={{
            ...emptyForm,
            customer: id,
            customerName: one.name,
            taxId: one.companies[0]?.taxId ?? '',
            salesman: one.salesman,
          }}
          isNew
          onSaved={(contract) => go(to('desk/contracts', { id: contract }))}
          onClose={close}
        />
      )}
      {action === 'administrator' && (
        <AskDialog
          title={words.administratorTitle(one.name)}
          sub={words.administratorSub}
          fields={[
            { name: 'name', label: texts.people.name },
            { name: 'email', label: texts.people.email, kind: 'email' },
            { name: 'proof', label: words.proof, hint: words.proofHint, kind: 'area' },
          ]}
          action={words.administrator}
          onAction={async ({ name = '', email = '', proof = '' }) => {
            await act('setFirstAdministrator', {
              customer: id,
              name,
              email,
              proof: proof.replaceAll(/\s*\n\s*/g, ' '),
            })
            close()
            refresh()
            if (me.lacksMail) setInvited(email)
            else toast(texts.people.isInvited(name), texts.people.inviteQueued(email))
          }}
          onClose={close}
        />
      )}
      {invited && <LinkDialog of={{ email: invited }} onClose={() => setInvited(undefined)} />}
      {action === 'merge' && <MergeDialog customer={one} onClose={close} />}
    </>
  )
}
