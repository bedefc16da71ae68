import { runMain } from '@tranca/tool/program'
import { processIo } from './io.ts'
import { run } from './run.ts'

void runMain((args) => run(args, processIo()))
