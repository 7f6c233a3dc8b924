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
  environments,
}: Pick<ApiParts, 'tasks' | 'environments' | 'importText' | 'importScript'>): Pick<Api, ImportCommand> {
  return {
    'import.parse': async (input) => {
      // A task file can use variables that only an environment has.
      const known = { ownEnvironments: await environments.known() }
      return importText({ ...input, ...known })
    },
    'import.script': async ({ script, id, path }) => {
      const stored = id === undefined ? null : (await existing(tasks, id)).spec
      const { script: whole } = unmasked({ script }, stored) as { script: ScriptSpec }
      const imported = await importScript(whole, path)
      return stored === null ? imported : { ...imported, spec: maskStored(imported.spec, stored) }
    },
  }
}
