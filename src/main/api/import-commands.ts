import type { Api } from '../../shared/contract/contract.ts'
import { maskStored, unmasked } from '../../shared/task/secrets/mask-spec.ts'
import type { ScriptSpec } from '../../shared/task/script.ts'
import type { ApiParts } from './parts.ts'
import { existing } from './task-commands.ts'

type ImportCommand = Extract<keyof Api, `import.${string}`>

/** Commands that convert the files of other tools into tasks. */
export function importCommands({
  tasks,
  importText,
  importScript,
}: Pick<ApiParts, 'tasks' | 'importText' | 'importScript'>): Pick<Api, ImportCommand> {
  return {
    'import.parse': (input) => importText(input),
    'import.script': async ({ script, id }) => {
      const stored = id === undefined ? null : (await existing(tasks, id)).spec
      const { script: whole } = unmasked({ script }, stored) as { script: ScriptSpec }
      const imported = await importScript(whole)
      return stored === null ? imported : { ...imported, spec: maskStored(imported.spec, stored) }
    },
  }
}
