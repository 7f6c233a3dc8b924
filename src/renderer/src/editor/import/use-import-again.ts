import { ref } from 'vue'
import type { ImportInput } from '../../../../shared/contract/contract.ts'
import { withProperties } from '../../composables/import-properties.ts'
import { withFiles, withStartsOf } from '../../composables/with-files.ts'
import { useText } from '../../locales/use-text.ts'
import { asAppError } from '../../../../shared/errors.ts'
import { useBridge } from '../../stores/bridge.ts'
import { createReads } from '../../stores/reads.ts'
import type { Pasted } from '../../stores/tasks.ts'

/** Imports the same file again, with other requests, another server or another environment. */
export function useImportAgain(take: (imported: Pasted) => void) {
  const [bridge, reads, { messageText }] = [useBridge(), createReads(), useText()]
  const [problem, reading] = [ref(''), ref(false)]

  /** @param wanted all choices, also those that stay. */
  async function importAgain(
    earlier: Pasted,
    wanted: Partial<ImportInput> & Pick<Pasted, 'properties'>,
  ): Promise<void> {
    const { format = 'auto', text = '', recording, path, folder, beside = [] } = earlier
    const { select, server, environment, environments = earlier.environments, properties = earlier.properties } = wanted
    const choice = {
      ...(select && { select }),
      ...(server && { server }),
      ...(environment !== undefined && { environment }),
    }
    const source = { text, ...(path !== undefined && { path }), ...(environments && { environments }) }
    ;[problem.value, reading.value] = ['', true]
    await reads.read(
      bridge.invoke('import.parse', {
        format,
        ...source,
        ...choice,
        ...withProperties(environments, properties),
        ...withStartsOf(beside),
        ...folder,
      }),
      (imported) =>
        take({
          ...withFiles(imported, beside),
          ...source,
          choice,
          ...(properties !== undefined && { properties }),
          ...(folder && { folder }),
          ...(recording && { recording }),
        }),
      (error) => (problem.value = messageText(asAppError(error))),
    )
    reading.value = false
  }

  return { importAgain, problem, reading, cancel: () => reads.outdate() }
}
