import { computed, shallowRef, watch, type ComputedRef, type ShallowRef } from 'vue'
import type { Comparison } from '../../../../shared/compare/comparison.ts'
import { translate } from '../../../../shared/locales/translate.ts'
import type { RunView } from '../../../../shared/results/run.ts'
import { factsOfView } from '../../../../shared/overview/facts.ts'
import { overviewOf, type Overview } from '../../../../shared/overview/overview.ts'
import { useText } from '../../locales/use-text.ts'
import type { ScreenBridge } from '../../stores/bridge.ts'
import { baselineFor } from '../../stores/comparable-run.ts'
import { createReads } from '../../stores/reads.ts'

/** The statements about a run or a scenario, in the language of the screen. */
export function useOverview(
  view: () => RunView,
  baseline: () => Comparison | null = () => null,
): ComputedRef<Overview> {
  const { t, language } = useText()
  return computed(() =>
    overviewOf(factsOfView(view()), baseline(), {
      words: t,
      sentence: (message, text) => translate(language.value, message, text),
    }),
  )
}

/** The comparison of the task's baseline with this run. Null until the run has ended, and without a baseline. */
export function followBaseline(
  bridge: Pick<ScreenBridge, 'invoke'>,
  view: () => RunView,
): ShallowRef<Comparison | null> {
  const comparison = shallowRef<Comparison | null>(null)
  const reads = createReads()
  watch(
    [() => view().run.id, () => view().run.endedAt, () => view().run.baseline],
    async (_is, _was, onCleanup) => {
      onCleanup(reads.outdate)
      // The result is still worth showing if the baseline cannot be read.
      const answer = compareWithBaseline(bridge, view().run).catch(() => null)
      await reads.read(answer, (found) => (comparison.value = found))
    },
    { immediate: true },
  )
  return comparison
}

async function compareWithBaseline(
  bridge: Pick<ScreenBridge, 'invoke'>,
  run: RunView['run'],
): Promise<Comparison | null> {
  const base = run.endedAt === null ? undefined : await baselineFor(bridge, run)
  return base === undefined ? null : bridge.invoke('run.compare', { ids: [base.id, run.id], baseline: true })
}
