export type SequenceAction =
  | { readonly verb: 'next'; readonly value: bigint | undefined; readonly count: bigint }
  | { readonly verb: 'reserve'; readonly value: bigint | undefined; readonly untilNs: number }
  | { readonly verb: 'get'; readonly next: bigint }
  | { readonly verb: 'raise'; readonly next: bigint }
  | {
      readonly verb: 'depart' | 'confirm' | 'rollback'
      readonly value: bigint
      readonly isDone: boolean
      readonly hasEvidence: boolean
    }
