import { latencyScale } from '../../../shared/charts/latency-scale.ts'
import { linesOfRun } from '../../../shared/compare/step-changes.ts'
import type { StepLine } from '../../../shared/compare/step-table.ts'
import { count } from '../../../shared/format.ts'
import { placeKey } from '../../../shared/results/more-steps.ts'
import { latencyThresholds } from '../../../shared/results/views/labels.ts'
import { latencyChart } from './latency-charts.ts'
import { html, type Markup } from './markup.ts'
import { rateChart } from './rate-charts.ts'
import { unpackStepSeries } from './step-series.ts'
import { stepCard, type StepTable } from './step-table.ts'
import { sceneOf, type ChartScene, type ReportView } from './view.ts'

/** The steps and transactions of all scenarios, with their changes if there is a baseline. */
export function steps(view: ReportView): Markup | null {
  return stepCard(stepTableOf(view))
}

export function stepTableOf(view: ReportView): StepTable {
  const { data, words } = view
  return {
    id: 'steps',
    sub: data.baseline?.stepResults === undefined ? '' : words('stepTable.baseline'),
    lines: linesOfRun(data.summary, data.baseline, words),
    words,
    charts: {
      has: ({ place }) => place !== null && placeKey(place) in data.stepSeries.steps,
      draw: (line) => chartsOf(line, view),
    },
  }
}

function chartsOf({ place, part }: StepLine, view: ReportView): Markup {
  const { words } = view
  const { summary, stepSeries } = view.data
  const { spanMs } = stepSeries
  const seconds = unpackStepSeries(stepSeries, placeKey(place ?? {}))
  const owner = summary.scenarios?.find(({ name }) => name === part.scenario) ?? summary
  const thresholds = latencyThresholds(owner.thresholds, words, part.step)
  const scale = latencyScale(
    seconds,
    'log',
    thresholds.map(({ ms }) => ms),
  )
  const scene: ChartScene = { ...sceneOf(view), seconds, spanMs, endMs: Infinity, thresholds, scale }
  return html`<h4>${words('run.latency')}</h4>${latencyChart(scene, 'step-latency')}
    <h4>${words('stepTable.rate')}</h4>${rateChart(scene, 'step-rate')}
    ${spanMs > 1000 && html`<p class="note">${words('stepTable.joined', { seconds: count(spanMs / 1000) })}</p>`}`
}
