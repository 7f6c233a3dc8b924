import { translate } from '../../../shared/locales/translate.ts'
import type { Language } from '../../../shared/messages/message.ts'
import { parseDuration } from '../../../shared/duration.ts'
import { AppError } from '../../../shared/errors.ts'
import { latency, percent, rate, type RateUnit } from '../../../shared/format.ts'
import { parseDecimal } from '../../../shared/quantity.ts'
import type { CapacityHold, CapacityView } from '../../../shared/results/capacity.ts'
import type { App } from '../../app/app.ts'
import type { RunFlags } from '../../task-files/sources/run-flags.ts'
import { EXIT } from '../output/exit-codes.ts'
import { pad, painter } from '../output/terminal.ts'
import { languageOf } from '../../config/language.ts'
import { words } from '../output/words.ts'
import { withApp, type Entries } from '../../app/single-run/open-app.ts'
import { stopOnSignal } from './signals.ts'
import { withRequestLog } from '../output/request-log.ts'
import { withScriptLog } from '../output/with-script-log.ts'
import { diagnosisRows } from '../output/target-rows.ts'
import { prepareTarget } from '../../app/single-run/prepare-target.ts'
import type { PreparedTask } from '../../core/task/running/prepared-task.ts'
import { announced } from '../output/preparation.ts'
import type { CapacityInput } from '../../../shared/contract/contract.ts'
import { parseInput } from '../../api/contract-schema.ts'

export interface CapacityFlags extends RunFlags {
  by?: string
  ceiling?: string
  hold: string
}

/** `stampede capacity`: prints one line per rate on stderr and the result on stdout. Resolves with the exit code. */
export async function capacity(target: string | undefined, flags: CapacityFlags, entries: Entries): Promise<number> {
  return withScriptLog(flags, () => findCapacity(target, flags, entries))
}

async function findCapacity(target: string | undefined, flags: CapacityFlags, entries: Entries): Promise<number> {
  const bounds = boundsOf(flags)
  return withRequestLog(flags, (requestLog) =>
    withApp(
      flags,
      entries,
      async () => announced(await prepareTarget(target, flags, entries), flags),
      async (app, task) => {
        const input = parseInput('capacity.start', { id: await app.store(task, target), ...bounds, by: flags.by })
        const language = languageOf(flags.lang)
        const view = await search(app, input, task, (hold, unit) => {
          if (flags.quiet !== true) process.stderr.write(`${holdLine(hold, unit, language, flags.color)}\n`)
        })
        process.stdout.write(
          flags.json === true ? `${JSON.stringify(view)}\n` : capacityText(view, language, flags.color),
        )
        return exitCodeOf(view)
      },
      { requestLog },
    ),
  )
}

/** The result of a search, in one line. If there are findings, they follow with the load curve. */
export function capacityText(
  { sentence, diagnosis }: Pick<CapacityView, 'sentence' | 'diagnosis'>,
  language: Language,
  color: boolean,
): string {
  const rows =
    diagnosis?.findings.length === 0 ? [] : diagnosisRows(diagnosis, language, painter(process.stdout, color))
  return `${[translate(language, sentence), ...rows].join('\n')}\n`
}

/** Runs a search to its end. The first Ctrl-C stops it cleanly. */
async function search(
  app: App,
  input: CapacityInput,
  task: PreparedTask,
  print: (hold: CapacityHold, unit: RateUnit) => void,
): Promise<CapacityView> {
  const { promise, resolve } = Promise.withResolvers<CapacityView>()
  let printed = 0
  const off = app.on('capacity:changed', (view) => {
    const judged = view.holds.filter(({ outcome }) => outcome !== null)
    for (const hold of judged.slice(printed)) print(hold, view.unit)
    printed = judged.length
    if (view.status !== 'running') resolve(view)
  })
  const { id: searchId } = await app.runner.search(input, task)
  const signals = stopOnSignal(() => app.api['capacity.stop']({ id: searchId }))
  try {
    return await Promise.race([
      promise,
      signals.cut.then(() => {
        throw new AppError('cannot-start', 'The capacity search could not be stopped.')
      }),
    ])
  } finally {
    off()
    signals.close()
  }
}

function boundsOf({ ceiling, hold }: CapacityFlags): { ceiling?: number; holdMs: number } {
  const holdMs = parseDuration(hold)
  if (holdMs === null || holdMs < 1000)
    throw new AppError('bad-input', `--hold: "${hold}" is not a valid duration.`, {
      hint: 'Write at least 1s, e.g. 20s.',
    })
  if (ceiling === undefined) return { holdMs }
  const highest = parseDecimal(ceiling)
  if (highest === null || highest < 1)
    throw new AppError('bad-input', `--ceiling: "${ceiling}" is not a valid rate.`, {
      hint: 'Write iterations per second, e.g. 5000.',
    })
  return { ceiling: highest, holdMs }
}

const MARKS = { held: '✓', failed: '✕', untrusted: '▲' } as const
const COLORS = { held: 'green', failed: 'red', untrusted: 'yellow' } as const

function holdLine(
  { rate: perSecond, outcome, p99, errorRate, achievedRate, sentence }: CapacityHold,
  unit: RateUnit,
  language: Language,
  color: boolean,
): string {
  const paint = painter(process.stderr, color)
  const mark = outcome === null ? ' ' : paint(COLORS[outcome], MARKS[outcome])
  const word = words(language)
  const cells = [
    mark,
    pad(rate(perSecond, unit), 14),
    `${word('achieved')} ${pad(rate(achievedRate, unit), 14)}`,
    `p99 ${pad(latency(p99), 9)}`,
    `${word('errors')} ${pad(percent(errorRate), 7)}`,
    outcome === 'held' || sentence === null ? '' : translate(language, sentence),
  ]
  return ` ${cells.join(' ').trimEnd()}`
}

function exitCodeOf({ status, bounds, holds }: CapacityView): number {
  if (status === 'stopped') return EXIT.interrupted
  if (status === 'failed') return holds.at(-1)?.noResponse === true ? EXIT.noResponse : EXIT.couldNotStart
  if (bounds.limitedBy !== 'target' && bounds.limitedBy !== 'ceiling') return EXIT.notTrustworthy
  return bounds.holds === null ? EXIT.thresholdFailed : EXIT.passed
}
