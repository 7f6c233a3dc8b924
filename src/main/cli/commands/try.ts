import { translate } from '../../../shared/locales/translate.ts'
import { msg } from '../../../shared/messages/en/engine.ts'
import { parsePort } from '../input/port.ts'
import { flagWarning } from '../input/unused-flags.ts'
import { tryTask, type TryOptions } from '../../app/lifecycle/try-task.ts'
import type { RunFlags } from '../../task-files/sources/run-flags.ts'
import { EXIT } from '../output/exit-codes.ts'
import { painter } from '../output/terminal.ts'
import { terminalLanguage } from '../../config/language.ts'
import { eventLines, resultLine } from '../output/try-text.ts'
import { hostsAllowedFor, type Entries } from '../../app/single-run/open-app.ts'
import { withScriptLog } from '../output/with-script-log.ts'
import { prepareTarget } from '../../app/single-run/prepare-target.ts'
import { announced } from '../output/preparation.ts'
import { warningPrinter } from '../../config/print-warning.ts'

export interface TryFlags extends RunFlags {
  full?: boolean
  showTokens?: boolean
  inspect?: string
}

/** `stampede try`: executes one iteration on this machine and prints all of it. Resolves with the exit code. */
export async function tryCommand(target: string | undefined, flags: TryFlags, entries: Entries): Promise<number> {
  return withScriptLog(flags, () => tryOnce(target, flags, entries))
}

async function tryOnce(target: string | undefined, flags: TryFlags, entries: Entries): Promise<number> {
  const inspection = inspectionOf(flags)
  const task = announced(await prepareTarget(target, flags, entries, { purpose: 'try' }), flags)
  const language = terminalLanguage(flags.lang)
  const showsTokens = flags.showTokens === true
  const style = { language, showsTokens, isFull: flags.full === true, paint: painter(process.stdout, flags.color) }
  let isComplete = true
  const hasPassed = await tryTask(task, {
    entry: entries.process,
    allowedHosts: [...hostsAllowedFor(task.spec), ...(flags.allowHost ?? [])],
    showsTokens,
    listener: (event) => process.stdout.write(`${eventLines(event, style).join('\n')}\n`),
    onResult: ({ unreached }) => (isComplete &&= unreached === undefined),
    warn: warningPrinter(flags),
    inspection,
  })
  if (inspection?.wasUsed === false) flagWarning(['--inspect'], msg('inspect.noCode')).forEach(warningPrinter(flags))
  process.stdout.write(`\n${resultLine(hasPassed, isComplete, style)}\n`)
  return hasPassed ? EXIT.passed : EXIT.thresholdFailed
}

function inspectionOf({ inspect, lang }: TryFlags): (TryOptions['inspection'] & { wasUsed: boolean }) | undefined {
  if (inspect === undefined) return undefined
  const port = parsePort(inspect, '--inspect', '9229')
  const inspection = {
    port,
    wasUsed: false,
    listening: (url: string): void => {
      inspection.wasUsed = true
      process.stderr.write(`${translate(terminalLanguage(lang), msg('inspect.waiting', { url }))}\n`)
    },
  }
  return inspection
}
