import { computed, ref, shallowReactive, watchEffect } from 'vue'
import { useText } from '../locales/use-text.ts'
import { useEnvironments } from '../stores/environments.ts'
import { useRuns } from '../stores/runs.ts'

/** The history's filter by environment. It also offers those that only runs know, such as runs of a pipeline. */
export function useEnvironmentFilter() {
  const [environments, runs] = [useEnvironments(), useRuns()]
  const { t } = useText()
  /** `all`, or `=` followed by a name, which is empty for runs without an environment. */
  const environment = ref('all')
  const names = shallowReactive(new Set<string>())
  watchEffect(() => {
    for (const { name } of environments.all) names.add(name)
    for (const run of runs.list) if (run.environment !== undefined) names.add(run.environment)
  })
  const environmentOptions = computed(() => [
    { value: 'all', label: t('environments.any') },
    { value: '=', label: t('environments.none') },
    ...[...names].map((name) => ({ value: `=${name}`, label: name })),
  ])
  const byEnvironment = computed(() => (environment.value === 'all' ? {} : { environment: environment.value.slice(1) }))
  return { environment, environmentOptions, byEnvironment }
}
