import { type Kysely, sql } from 'kysely'
import type { Migration, MigrationProvider } from 'kysely/migration'

/**
 * Every step that the tables have taken, in order. A step that was released is never changed: add another one.
 *
 * Names in the database are `snake_case`. Instants are epoch milliseconds (`bigint`), days are texts `YYYY-MM-DD`.
 */
const steps: Readonly<Record<string, readonly string[]>> = {
  '0001-begin': [
    `create table customers (
      id text primary key, name text not null, salesman text not null default '', created_ms bigint not null,
      merged_into text references customers)`,
    `create table companies (
      tax_id text primary key, customer text not null references customers, name text not null)`,
    `create index companies_customer on companies (customer)`,
    `create table people (
      email text primary key, name text not null, language text not null, password text not null default '',
      totp text not null default '', totp_draft text not null default '', totp_step bigint not null default 0,
      desk text, mark integer not null default 0,
      last_sign_in_ms bigint)`,
    `create table members (
      email text not null references people on delete cascade, customer text not null references customers,
      role text not null, primary key (email, customer))`,
    `create table tokens (
      hash text primary key, kind text not null, email text not null references people on delete cascade,
      page text not null, tax_id text, mark integer not null, end_ms bigint not null, used_ms bigint not null)`,
    `create table contracts (
      id text primary key, customer text not null references customers, tax_id text not null references companies,
      modality text not null, valid_until text not null, utc_offset_minutes integer not null,
      salesman text not null default '', products jsonb not null, terms jsonb not null, version integer not null)`,
    `create index contracts_customer on contracts (customer)`,
    `create table installations (
      id text primary key, customer text not null references customers, contract text not null references contracts,
      alias text not null, type text not null, state text not null, created_by text not null, created_ms bigint not null,
      code_hash text not null default '', code_until_ms bigint not null default 0, binding jsonb,
      serial integer not null default 0, installed integer not null default 0,
      valid_until text, last_refresh_ms bigint, refusal jsonb, revoked jsonb, released_ms bigint, warned text not null default '',
      hardlock jsonb, clones jsonb not null default '[]')`,
    `create index installations_contract on installations (contract)`,
    `create index installations_customer on installations (customer)`,
    `create table shares (
      installation text not null references installations, product integer not null, production integer not null,
      development integer not null, overdraft integer not null default 0, primary key (installation, product))`,
    `create table authorizations (
      installation text not null references installations, serial integer not null, valid_from text not null,
      valid_until text not null, issued_ms bigint not null, reason text not null, units jsonb not null,
      primary key (installation, serial))`,
    `create table emergencies (
      installation text not null references installations, day text not null, serial integer not null,
      number integer not null, issued_by text not null, reason text not null, by_phone boolean not null,
      primary key (installation, day))`,
    `create table eulas (id text primary key, version text not null, from_ms bigint not null, texts jsonb not null,
      needs_usage boolean not null default false)`,
    `create table acceptances (
      eula text not null references eulas, customer text not null references customers, email text not null,
      at_ms bigint not null, accepted boolean not null, address text not null, agent text not null, choices jsonb not null,
      primary key (eula, customer))`,
    `create table usage (
      installation text not null references installations, day text not null, product integer not null,
      unit_ms bigint not null, checkouts bigint not null, peak bigint not null, denied bigint not null,
      primary key (installation, day, product))`,
    `create index usage_day on usage (day)`,
    `create table mails (
      id bigint generated always as identity primary key, recipient text not null, template text not null,
      language text not null, data jsonb not null, state text not null, tries integer not null default 0,
      next_ms bigint not null, error text not null default '', at_ms bigint not null)`,
    `create index mails_waiting on mails (next_ms) where state = 'waiting'`,
    `create table deliveries (
      id bigint generated always as identity primary key, url text not null, event text not null, body text not null, state text not null, tries integer not null default 0,
      next_ms bigint not null, error text not null default '', at_ms bigint not null)`,
    `create index deliveries_waiting on deliveries (next_ms) where state = 'waiting'`,
    `create table requests (
      id bigint generated always as identity primary key, customer text not null references customers, kind text not null,
      text text not null, sent_by text not null, at_ms bigint not null, state text not null, answer text not null default '',
      detail jsonb not null default '{}', file bytea)`,
    `create table cases (id text primary key, taken_by text not null, closed_ms bigint, answer text not null default '')`,
    `create table catalogs (
      version integer primary key, text text not null, published_ms bigint not null, published_by text not null)`,
    `create table keys (key_id text primary key, public_key text not null, since_ms bigint not null)`,
    `create table audit (
      seq bigint primary key, at_ms bigint not null, done_by text not null, action text not null, customer text not null,
      target text not null, detail text not null, hash text not null)`,
    `create index audit_target on audit (target)`,
  ],
  '0002-usage-by-hour': [
    `alter table usage add column causes jsonb not null default '{}', add column hours jsonb`,
  ],
  '0003-emergency-raised': [`alter table installations add column raised jsonb not null default '[]'`],
  '0004-signature': [`alter table authorizations add column signature text not null default ''`],
  '0005-lost-clusters': [
    `alter table installations add column freed text not null default '', add column heard_ms bigint`,
    // Before this migration, giving up an id freed its units at once. Those ids count as confirmed losses.
    `update installations set freed = 'confirmed' where state = 'released'`,
    `create table strangers (installation text primary key, cluster text not null, at_ms bigint not null)`,
  ],
  '0006-shares': [
    `alter table authorizations add column assured jsonb, add column counted boolean not null default true,
      add column development jsonb not null default '{}',
      add column key_id text not null default '', add column devices text`,
    `alter table installations add column reminded text not null default '', add column in_use integer not null default 0,
      add column place serial`,
  ],
  '0007-invitations': [
    `create table invitations (
      customer text not null references customers, email text not null references people on delete cascade,
      name text not null, role text not null, invited_by text not null, at_ms bigint not null, primary key (customer, email))`,
    `alter table mails add column message_id text not null default gen_random_uuid()::text`,
  ],
  '0008-usage-by-feature': [
    `alter table usage add column features jsonb not null default '{}'`,
    `alter table acceptances add column employees integer`,
  ],
  '0009-contract-warnings': [
    `create table contract_warnings (contract text primary key, mark text not null)`,
  ],
  '0010-key-successions': [
    // Nothing reads this column. It stays, so that stores and backups keep all their data.
    `alter table installations add column follows boolean`,
    `alter table installations add column key_notice text not null default ''`,
    `alter table authorizations add column has_successions boolean not null default false`,
  ],
  '0011-extra-units': [`alter table authorizations add column extra_units jsonb not null default '{}'`],
  // This migration adds the flag that gives an installation all license units of its contract automatically. The flag
  // starts as false, so each installation keeps its current units until an administrator sets the flag.
  '0012-whole-contract': [
    `alter table installations add column has_whole_contract boolean not null default false`,
  ],
  '0013-former-ids': [
    `alter table installations add column former_ids jsonb not null default '[]'`,
    // The former ids of existing installations are taken from the audit, which has recorded each change of an id.
    `with recursive step (id, former) as (
        select detail::jsonb->>'to', target from audit where action = 'moveInstallation'
        union select detail::jsonb->>'replacedBy', target from audit where action = 'releaseInstallation'
        union select later.id, earlier.id from installations later join installations earlier
          on earlier.customer = later.customer and earlier.binding->>'publicKey' = later.binding->>'publicKey'
          where earlier.id <> later.id and earlier.released_ms <= (later.binding->>'boundMs')::bigint),
      chain (id, former) as (
        select id, former from step union select chain.id, step.former from chain join step on step.id = chain.former)
      update installations set former_ids = found.ids
      from (select id, jsonb_agg(former) as ids from chain where id <> former group by id) as found
      where found.id = installations.id`,
    `alter table acceptances add column language text`,
    `alter table mails add column customer text`,
  ],
}

export const migrations: MigrationProvider = {
  async getMigrations() {
    return Object.fromEntries(Object.entries(steps).map(([name, statements]) => [name, stepOf(statements)]))
  },
}

function stepOf(statements: readonly string[]): Migration {
  return {
    async up(db: Kysely<unknown>) {
      for (const statement of statements) await sql.raw(statement).execute(db)
    },
  }
}
