import { compareWithBaseline } from '../../shared/compare/baseline.ts'
import { compareRuns, type ComparableRun, type Comparison } from '../../shared/compare/compare.ts'
import { withResults } from '../../shared/overview/difference/results.ts'
import type { FullComparison } from '../../shared/compare/comparison.ts'
import { shareableSpec } from '../../shared/task/secrets/mask-spec.ts'
import { maskUrl } from '../../shared/task/masking.ts'

/** Compares runs for a document. Secrets are masked first, because warnings and differences quote URLs and headers. */
export function shareableComparison(runs: readonly ComparableRun[]): FullComparison {
  const masked = runs.map(shareable)
  return withResults(compareRuns(masked), masked)
}

/** Like {@link shareableComparison}, for a run and its baseline. */
export function shareableBaseline(base: ComparableRun, run: ComparableRun): Comparison {
  return compareWithBaseline(shareable(base), shareable(run))
}

export function shareable({ summary, spec, ...rest }: ComparableRun): ComparableRun {
  const { run, scenarios } = summary
  return {
    ...rest,
    summary: {
      ...summary,
      run: { ...run, target: maskUrl(run.target) },
      ...(scenarios === undefined
        ? {}
        : { scenarios: scenarios.map((one) => ({ ...one, run: { ...one.run, target: maskUrl(one.run.target) } })) }),
    },
    spec: spec === null ? null : shareableSpec(spec),
  }
}
