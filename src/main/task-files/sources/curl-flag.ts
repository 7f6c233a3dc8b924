import type { Problem } from '../../../shared/errors.ts'
import { needsDecision, withLeftOut } from '../../../shared/imports/marks.ts'
import { asksForValue } from '../../../shared/imports/reasons.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { parseCurl } from '../../imports/curl/curl.ts'
import { importWarnings } from './left-out.ts'
import { readNamed } from './named-files.ts'

/** The task of `--curl`, with its gaps. It has no `env`, so that the values are read from the environment. */
export function curlTask(command: string, notes: Problem[]): TaskSpec {
  const { spec: whole, skipped } = parseCurl(command, { readFile: readNamed })
  const { env: _, ...spec } = whole
  notes.push(...importWarnings(skipped.filter((one) => !needsDecision(one) && !asksForValue(one.sentence))))
  return skipped.some(needsDecision) ? withLeftOut<TaskSpec>({ ...spec, imported: { from: 'curl' } }, skipped) : spec
}
