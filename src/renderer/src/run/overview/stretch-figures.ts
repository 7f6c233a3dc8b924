import { plannedUsersAt } from '../../../../shared/charts/plan-line.ts'
import { latencyAbout } from '../../../../shared/format.ts'
import type { OverviewWords } from '../../../../shared/locales/overview.ts'
import type { RunView } from '../../../../shared/results/run.ts'
import { factsOfView } from '../../../../shared/overview/facts.ts'
import { keyFigures, type KeyFigure } from '../../../../shared/overview/figures.ts'
import type { Stretch } from '../../../../shared/results/views/stretch.ts'

/**
 * The key figures of a zoomed time range. Its seconds count iterations instead of transactions and failed requests, and
 * its percentiles are estimates.
 */
export function stretchFigures(
  view: RunView,
  stretch: Stretch,
  users: readonly [number, number][],
  words: OverviewWords,
): KeyFigure[] {
  const facts = factsOfView(view)
  const { fromMs, toMs, targetRate } = stretch
  const { endedRequests, ...totals } = facts.totals
  const shown = { ...totals, ...stretch, planned: (targetRate * (toMs - fromMs)) / 1000 }
  const instants = [fromMs, toMs - 1, ...users.map(([ms]) => ms).filter((ms) => ms > fromMs && ms < toMs)]
  const amounts = users.length === 0 ? [] : instants.map((ms) => plannedUsersAt(users, ms))
  const load = {
    users: amounts.length === 0 ? null : { amount: Math.max(...amounts), varies: new Set(amounts).size > 1 },
    rate: facts.load.rate,
  }
  return keyFigures({ ...facts, shown, load, steps: [] }, words).map((figure) => {
    if (figure.key === 'time' && !stretch.exact) return { ...figure, value: latencyAbout(stretch.p95) }
    return figure.key === 'errors' && endedRequests ? { ...figure, label: words('tile.failedIterations') } : figure
  })
}
