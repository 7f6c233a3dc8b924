import type { Run } from '../../../shared/results/run.ts'
import { useText } from '../locales/use-text.ts'
import { useBridge } from '../stores/bridge.ts'
import { useNotices } from '../stores/notices.ts'
import { useRuns } from '../stores/runs.ts'
import { useSave } from './export-text.ts'
import { useCommands } from './use-commands.ts'

/** Commands for the open or selected run once it has ended. Buttons, shortcuts and the menu share them. */
export function useRunCommands(of: () => Run | undefined): { save: () => void; toggleBaseline: () => void } {
  const [runs, notices] = [useRuns(), useNotices()]
  const report = useReport()
  const ended = (): Run | undefined => (of()?.endedAt == null ? undefined : of())

  function save(): void {
    const run = ended()
    if (run !== undefined) void report([run.id])
  }
  function toggleBaseline(): void {
    const run = ended()
    if (run !== undefined) void runs.setBaseline(run, run.baseline !== true).catch(notices.showError)
  }
  const when = (): boolean => ended() !== undefined
  useCommands({ report: { run: save, when }, baseline: { run: toggleBaseline, when } })
  return { save, toggleBaseline }
}

/** Saves a run, or the comparison of several, as one file. A report has the current language. */
export function useReport(): (runIds: readonly string[], format?: 'html' | 'stampede') => Promise<void> {
  const [bridge, notices, save] = [useBridge(), useNotices(), useSave()]
  const { language } = useText()
  return async ([id = '', ...others], format = 'html') => {
    const wanted = { language: language.value }
    try {
      const { text, fileName, mediaType } =
        others.length === 0
          ? await bridge.invoke('run.report', { id, format, ...wanted })
          : await bridge.invoke('run.compareReport', { ids: [id, ...others], ...wanted })
      await save(text, mediaType, fileName)
    } catch (error) {
      notices.showError(error)
    }
  }
}
