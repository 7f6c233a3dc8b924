import { computed, shallowRef, type ComputedRef } from 'vue'
import type { MonitorTest, MonitorTestInput } from '../../../../shared/contract/monitors.ts'
import type { AppError } from '../../../../shared/errors.ts'
import { asAppError, useBridge } from '../../stores/bridge.ts'
import { monitorInput, type MonitorForm } from './monitor-form.ts'

/** Where the variables and secrets of a monitor come from. */
export type TestContext = Omit<MonitorTestInput, 'monitor' | 'allow'>

/** Has neither field while the test runs. */
export interface TestState {
  result?: MonitorTest
  error?: AppError
}

/**
 * Tests a monitor. The state is null once the monitor differs from the one that was tested.
 * @param context resolves with null if no test is possible.
 */
export function useMonitorTest(
  form: () => MonitorForm,
  context: () => Promise<TestContext | null>,
): { state: ComputedRef<TestState | null>; test: (allow?: string[]) => Promise<void> } {
  const bridge = useBridge()
  const last = shallowRef<TestState & { of: string }>()

  async function test(allow: string[] = []): Promise<void> {
    const values = await context()
    if (values === null) return
    const started = { of: JSON.stringify(form()) }
    last.value = started
    const ended = await bridge.invoke('monitor.test', { ...values, monitor: monitorInput(form()), allow }).then(
      (result) => ({ result }),
      (thrown: unknown) => ({ error: asAppError(thrown) }),
    )
    if (last.value === started) last.value = { ...started, ...ended }
  }

  return { state: computed(() => (last.value?.of === JSON.stringify(form()) ? last.value : null)), test }
}
