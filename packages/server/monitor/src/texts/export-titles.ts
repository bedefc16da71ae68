import type { Language } from '@tranca/web'

const english = {
  branch: 'Branch',
  client: 'Server',
  company: 'Company',
  free: 'Free again in (s)',
  group: 'Business group',
  holders: 'In use by (the first three)',
  installation: 'Installation',
  kind: 'Kind',
  limit: 'Contracted',
  name: 'Name',
  namespace: 'Environment',
  period: 'Period',
  product: 'Product number',
  productId: 'Product number',
  rule: 'Rule',
  sum: 'All companies',
  units: 'Units',
  waited: 'Waited (s)',
}

/** Titles of columns that an export has, and its page does not. */
export const exportTitles: Readonly<Record<Language, typeof english>> = {
  en: english,
  'pt-BR': {
    branch: 'Filial',
    client: 'Servidor',
    company: 'Empresa',
    free: 'Livre de novo em (s)',
    group: 'Agrupador de negócio',
    holders: 'Em uso por (os três primeiros)',
    installation: 'Instalação',
    kind: 'Tipo',
    limit: 'Contratado',
    name: 'Nome',
    namespace: 'Ambiente',
    period: 'Período',
    product: 'Número do produto',
    productId: 'Número do produto',
    rule: 'Regra',
    sum: 'Todas as empresas',
    units: 'Unidades',
    waited: 'Esperou (s)',
  },
}
