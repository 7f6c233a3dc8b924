import { latency, percent, rate, type ShownUnit } from '../../../shared/format.ts'
import type { ScenarioView } from '../../../shared/results/run.ts'
import { fitName, nameWidth, pad, type painter } from './terminal.ts'
import { unitOfTotals } from '../../../shared/results/views/rate-units.ts'

type Paint = ReturnType<typeof painter>

export const STATE_MARKS = { ok: '✓', bad: '✕', warn: '▲', pending: '◐', plain: '●' } as const
export const STATE_STYLES = { ok: 'green', bad: 'red', warn: 'yellow', pending: 'cyan', plain: 'cyan' } as const
/** Width of the first column of the live view. */
export const LABEL_WIDTH = 10
/** Maximum number of scenarios in the live view, which must fit into a small terminal. */
const SHOWN_LIVE = 8

/** One line per scenario in the live view; those with problems come first if there are too many. */
export function liveScenarioLines(scenarios: readonly ScenarioView[], label: string, paint: Paint): string[] {
  const isFine = ({ tone }: ScenarioView): number => Number(tone !== 'bad' && tone !== 'warn')
  const shown =
    scenarios.length <= SHOWN_LIVE
      ? scenarios
      : scenarios.toSorted((a, b) => isFine(a) - isFine(b)).slice(0, SHOWN_LIVE)
  const width = Math.min(16, nameWidth(shown))
  const lines = shown.map(({ name, tone, recent }, index) => {
    const rates = rateOfTarget(recent.achievedRate, recent.targetRate, unitOfTotals(recent))
    const figures = `p50 ${latency(recent.p50)}  p99 ${latency(recent.p99)}  ${percent(recent.errorRate)}`
    return ` ${paint('dim', pad(index === 0 ? label : '', LABEL_WIDTH))}${paint(STATE_STYLES[tone], STATE_MARKS[tone])} ${pad(fitName(name, width), width + 1)}${pad(rates, 21)} ${figures}`
  })
  return shown.length < scenarios.length
    ? [...lines, ` ${' '.repeat(LABEL_WIDTH)}+ ${scenarios.length - shown.length}`]
    : lines
}

/** `198/200 req/s`, or only the achieved rate for virtual users. */
export function rateOfTarget(achieved: number, target: number | null, unit: ShownUnit): string {
  const figure = rate(achieved, unit)
  return target === null ? figure : `${figure.replace(/ .*$/, '')}/${rate(target, unit)}`
}
