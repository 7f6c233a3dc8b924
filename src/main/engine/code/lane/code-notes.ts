import { msg } from '../../../../shared/messages/en/code.ts'
import { english } from '../../../../shared/messages/message.ts'
import { isReadInIterations } from '../../../../shared/task/users/user-rows.ts'
import type { CodeLog } from '../code-user.ts'
import type { RunSurroundings } from '../step-run.ts'
import type { Workload } from '../../../../shared/task/workload.ts'

/** What the log says about code, once per thread. */

export function onceWarner(log: CodeLog): RunSurroundings['warn'] {
  const said = new Set<string>()
  return (message) => {
    const text = english(message)
    if (!said.has(text)) log('warn', text)
    said.add(text)
  }
}

/** A file that only the login reads needs no word, because nothing else could have had other rows. */
export function keptRowsNoter(spec: Workload, log: CodeLog): RunSurroundings['noteKept'] {
  const undecided = Object.entries(spec.data ?? {}).flatMap(([name, { mode }]) => (mode === 'auto' ? name : []))
  const unnamed = new Set(undecided.filter((name) => isReadInIterations(spec, name)))
  return (files) => {
    for (const name of files) if (unnamed.delete(name)) log('info', english(msg('code.keepsRow', { name })))
  }
}
