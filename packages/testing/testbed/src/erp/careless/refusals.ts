import type { Company } from './company.ts'

// All companies share their servers, so a trigger plays the read-only server for one counter. The drill `ordinary-days` has a real one.

/** Until the result is called, these rows of `tranca_numbers` get the error of a read-only server. */
export async function refuseRows(company: Company, condition: string): Promise<() => Promise<unknown>> {
  const trigger = 'CREATE TRIGGER refuse BEFORE INSERT ON tranca_numbers FOR EACH ROW'
  if (company.setting.engine === 'mariadb') {
    const signal = "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1290, MESSAGE_TEXT = 'somente leitura'"
    await company.query(`${trigger} IF ${condition} THEN ${signal}; END IF`)
    return () => company.query('DROP TRIGGER refuse')
  }
  const raise = "BEGIN RAISE 'somente leitura' USING ERRCODE = '25006'; END"
  await company.query(`CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ ${raise} $$`)
  await company.query(`${trigger} WHEN (${condition}) EXECUTE FUNCTION refuse()`)
  return () => company.query('DROP FUNCTION refuse CASCADE')
}
