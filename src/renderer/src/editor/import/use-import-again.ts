import { ref } from 'vue'
import type { ImportInput } from '../../../../shared/contract/contract.ts'
import { withProperties } from '../../composables/import-properties.ts'
import { refusedHost } from '../../composables/use-allow-host.ts'
import { withFiles, withStartsOf } from '../../composables/with-files.ts'
import { useText } from '../../locales/use-text.ts'
import { asAppError } from '../../../../shared/errors.ts'
import { useBridge } from '../../stores/bridge.ts'
import { createReads } from '../../stores/reads.ts'
import type { Pasted } from '../../stores/tasks.ts'

/** Imports the same file again, with other requests, another server or environment, or with a trial. */
export function useImportAgain(take: (imported: Pasted) => void) {
  const [bridge, reads, { messageText }] = [useBridge(), createReads(), useText()]
  const [problem, reading] = [ref(''), ref(false)]
  /** The public host to which a trial may not send yet. */
  const hostToAllow = ref('')

  /** @param wanted all choices, also those that stay. */
  async function importAgain(
    earlier: Pasted,
    wanted: Partial<Omit<ImportInput, 'chains'>> & Pick<Pasted, 'properties' | 'chains'> & { tries?: boolean },
  ): Promise<void> {
    const { format = 'auto', text = '', recording, path, folder, beside = [] } = earlier
    const { select, server, environment, environments = earlier.environments, properties = earlier.properties } = wanted
    const { chains = earlier.chains === undefined ? {} : earlier.chains } = wanted
    const choice = {
      ...(select && { select }),
      ...(server && { server }),
      ...(environment !== undefined && { environment }),
    }
    const source = { text, ...(path !== undefined && { path }), ...(environments && { environments }) }
    ;[problem.value, hostToAllow.value, reading.value] = ['', '', true]
    await reads.read(
      bridge.invoke(wanted.tries === true ? 'import.try' : 'import.parse', {
        format,
        ...source,
        ...choice,
        ...(chains && { chains }),
        ...withProperties(environments, properties),
        ...withStartsOf(beside),
        ...folder,
      }),
      (imported) =>
        take({
          ...withFiles(imported, beside),
          ...source,
          choice,
          chains,
          ...(properties !== undefined && { properties }),
          ...(folder && { folder }),
          ...(recording && { recording }),
        }),
      (error) => {
        const refusal = asAppError(error)
        problem.value = messageText(refusal)
        if (refusal.code === 'target-not-allowed') hostToAllow.value = refusedHost(refusal, '')
      },
    )
    reading.value = false
  }

  return { importAgain, problem, hostToAllow, reading, cancel: () => reads.outdate() }
}
