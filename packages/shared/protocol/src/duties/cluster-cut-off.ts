import { duty } from '../operation.ts'

export const clusterCutOff = duty({
  code: 281,
  name: 'cluster.cutOff',
  doc: 'The last sessions of production fell silent. Until the next one opens, a copy of the cluster may be serving their clients.',
  fields: {},
  result: {},
  example: {},
  exampleResult: {},
})
