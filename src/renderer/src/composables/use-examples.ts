import { computed, type ComputedRef } from 'vue'
import { EXAMPLE_SERVER, EXAMPLES, filesOfExample, type Example } from '../../../shared/examples.ts'
import { useText } from '../locales/use-text.ts'
import { asAppError } from '../../../shared/errors.ts'
import { useBridge } from '../stores/bridge.ts'
import { useEnvironments } from '../stores/environments.ts'
import { UNDO_MS, useNotices } from '../stores/notices.ts'
import { useTasks } from '../stores/tasks.ts'
import { useOpenFiles } from './use-open-files.ts'

/** The examples as menu items. Each opens in the editor, with the address of a demo target. */
export function useExamples(): ComputedRef<{ name: string; label: string; run: () => void }[]> {
  const [bridge, notices, { openTexts }, { language, t }] = [useBridge(), useNotices(), useOpenFiles(), useText()]
  const [environments, tasks] = [useEnvironments(), useTasks()]

  async function startTarget(): Promise<void> {
    try {
      await bridge.invoke('demo.target', { forExamples: true })
      notices.show({ level: 'info', text: t('first.targetRuns') }, UNDO_MS)
    } catch (error) {
      if (asAppError(error).code !== 'cannot-start') notices.showError(error)
      else notices.show({ level: 'warn', text: t('first.targetFailed', { url: EXAMPLE_SERVER }) })
    }
  }

  async function open(example: Example): Promise<void> {
    // The files of a project must also run without this app, whose target has a random port.
    const isInProject = tasks.project.folder !== null
    const { origin } = new URL(isInProject ? EXAMPLE_SERVER : (await bridge.invoke('demo.target', {})).url)
    if (isInProject)
      notices.show({
        level: 'info',
        text: t('first.startTarget', { url: EXAMPLE_SERVER }),
        action: { label: t('first.startIt'), run: () => void startTarget() },
      })
    // An environment would send the load of the example to its own server.
    if (environments.selected !== '')
      notices.show({ level: 'info', text: t('first.noEnvironment', { name: environments.selected }) })
    environments.selected = ''
    await openTexts(
      filesOfExample(example).map(({ name, text }) => ({ name, text: text.replaceAll(EXAMPLE_SERVER, origin) })),
    )
  }

  return computed(() =>
    EXAMPLES.map((example) => ({
      name: example.name,
      label: example.title[language.value],
      run: () => void open(example).catch(notices.showError),
    })),
  )
}
