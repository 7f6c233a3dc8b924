import type { Api } from '../../shared/contract/contract.ts'
import { maskStored, unmasked } from '../../shared/task/secrets/mask-spec.ts'
import { mentions, type ScriptSpec } from '../../shared/task/script.ts'
import type { ApiParts } from './parts.ts'
import { existing } from './task-commands.ts'
import { unreadScriptTask } from '../../shared/task/schema/unread-script.ts'
import { scriptVariables } from '../../shared/environments/variables.ts'

type ImportCommand = Extract<keyof Api, `import.${string}`>

/** Commands that convert the files of other tools into tasks. */
export function importCommands({
  tasks,
  importText,
  importScript,
  knownEnvironments,
  environmentStore,
}: Pick<ApiParts, 'tasks' | 'knownEnvironments' | 'environmentStore' | 'importText' | 'importScript'>): Pick<
  Api,
  ImportCommand
> {
  return {
    'import.parse': async (input) => {
      // A task file can use variables that only an environment has.
      const known = { ownEnvironments: await knownEnvironments() }
      return importText({ ...input, ...known })
    },
    'import.script': async ({ script, id, path, environment }) => {
      const stored = id === undefined ? null : (await existing(tasks, id)).spec
      const { script: whole } = unmasked({ script }, stored) as { script: ScriptSpec }
      const imported = await importScript(whole, path).catch(async (error: unknown) => {
        if (environment === undefined || !mentions(whole, '__ENV')) throw error
        await importScript({
          ...whole,
          env: { ...whole.env, ...scriptVariables(await environmentStore.resolve(environment)) },
        })
        return { spec: unreadScriptTask(whole), whole: true, taken: [], skipped: [] }
      })
      return stored === null ? imported : { ...imported, spec: maskStored(imported.spec, stored) }
    },
  }
}
