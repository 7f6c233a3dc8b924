import { EXPORT_FORMATS, type ExportFormat } from '../../../shared/contract/contract.ts'
import type { Run } from '../../../shared/results/run.ts'
import { useText } from '../locales/use-text.ts'
import { useBridge } from '../stores/bridge.ts'
import { useNotices } from '../stores/notices.ts'
import { useRuns } from '../stores/runs.ts'
import { useSave } from './export-text.ts'
import { useCommandItems, useCommands } from './use-commands.ts'

/** Commands for the open or selected run once it has ended. Buttons, shortcuts and the menu share them. */
export function useRunCommands(of: () => Run | undefined): { toggleBaseline: () => void } {
  const [runs, notices] = [useRuns(), useNotices()]
  const [report, { t }] = [useReport(), useText()]
  const ended = (): Run | undefined => (of()?.endedAt == null ? undefined : of())

  function save(format?: ExportFormat): void {
    const run = ended()
    if (run !== undefined) void report([run.id], format)
  }
  function toggleBaseline(): void {
    const run = ended()
    if (run !== undefined) void runs.setBaseline(run, run.baseline !== true).catch(notices.showError)
  }
  const when = (): boolean => ended() !== undefined
  useCommands({ report: { run: () => save(), when }, baseline: { run: toggleBaseline, when } })
  // HTML is the command `report`.
  useCommandItems(() =>
    (when() ? EXPORT_FORMATS.filter((format) => format !== 'html') : []).map((format) => ({
      label: t('share.exportAs', { format: t(`format.${format}`) }),
      words: `export download report ${format}`,
      run: () => save(format),
    })),
  )
  return { toggleBaseline }
}

/** Saves a run, or the comparison of several, as one file. A report has the current language. */
export function useReport(): (runIds: readonly string[], format?: ExportFormat) => Promise<void> {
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
