import type { Language } from '@tranca/web'

const english = {
  branch: 'Branch',
  circumstances: 'Circumstances',
  client: 'Server',
  company: 'Company',
  group: 'Business group',
  kind: 'Kind',
  limit: 'Contracted',
  namespace: 'Namespace',
  period: 'Period',
  productId: 'Product number',
  reconciledAt: 'Time of the reconciliation',
  sum: 'All companies',
}

/** Titles for the values that a page shows without a title, such as in the second line of a cell. */
export const exportTitles: Readonly<Record<Language, typeof english>> = {
  en: english,
  'pt-BR': {
    branch: 'Filial',
    circumstances: 'Circunstâncias',
    client: 'Servidor',
    company: 'Empresa',
    group: 'Agrupador de negócio',
    kind: 'Tipo',
    limit: 'Contratado',
    namespace: 'Namespace',
    period: 'Período',
    productId: 'Número do produto',
    reconciledAt: 'Hora da conferência',
    sum: 'Todas as empresas',
  },
}
