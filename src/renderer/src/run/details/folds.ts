import { reactive, watch } from 'vue'
import type { RunView } from '../../../../shared/results/run.ts'
import type { Matters } from '../../../../shared/overview/generator.ts'
import { ownMetricsOf } from '../../../../shared/task/thresholds/own-metrics.ts'
import { remember, rememberedNames } from '../../stores/remembered.ts'

const FOLDS = ['scenarios', 'answers', 'steps', 'errors', 'times', 'metrics', 'target', 'script', 'generators'] as const
export type FoldName = (typeof FOLDS)[number]

export interface Folds {
  isOpen: (name: FoldName) => boolean
  /** The user's choice, which also applies to the next runs. */
  toggle: (name: FoldName) => void
  /** Opens a section for this run only, because a link leads there. */
  reveal: (name: FoldName) => void
}

const KEY = 'stampede.open-sections'

/**
 * The sections below the first screen of a run. A section opens when it begins to matter, and then stays open until the
 * user closes it, so that a live run does not flicker.
 */
export function useFolds(mattering: () => readonly FoldName[]): Folds {
  const open = reactive(new Set(rememberedFolds()))
  const offered = new Set<FoldName>()
  watch(
    mattering,
    (names) => {
      for (const name of names.filter((one) => !offered.has(one))) {
        offered.add(name)
        open.add(name)
      }
    },
    { immediate: true },
  )
  return {
    isOpen: (name) => open.has(name),
    reveal: (name) => void open.add(name),
    toggle(name) {
      if (!open.delete(name)) open.add(name)
      const others = rememberedFolds().filter((one) => one !== name)
      remember(KEY, JSON.stringify(open.has(name) ? [...others, name] : others))
    },
  }
}

/** The sections that a run opens by itself. The scenarios of a live run have its sliders. */
export function matteringFolds(view: RunView, matters: Matters): FoldName[] {
  const reasons: Partial<Record<FoldName, boolean>> = {
    scenarios: view.run.endedAt === null,
    errors: view.errors.length > 0,
    answers: view.stream?.firstText !== undefined,
    times: view.stream !== undefined && (view.stream.firstText === undefined || view.stream.held !== undefined),
    metrics: ownMetricsOf(view.run.spec).length > 0,
    generators: matters.generator,
  }
  return FOLDS.filter((name) => reasons[name])
}

function rememberedFolds(): FoldName[] {
  const names = rememberedNames(KEY)
  return FOLDS.filter((name) => names.includes(name))
}
