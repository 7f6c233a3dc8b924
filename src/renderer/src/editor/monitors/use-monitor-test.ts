import { computed, shallowRef, type ComputedRef } from 'vue'
import type { MonitorTest, MonitorTestInput } from '../../../../shared/contract/monitors.ts'
import { asAppError, type AppError } from '../../../../shared/errors.ts'
import { useBridge } from '../../stores/bridge.ts'
import { monitorInput, type MonitorForm } from './monitor-form.ts'
import { createReads } from '../../stores/reads.ts'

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
  const reads = createReads()

  async function test(allow: string[] = []): Promise<void> {
    const values = await context()
    if (values === null) return
    const started = { of: JSON.stringify(form()) }
    last.value = started
    reads.outdate()
    await reads.read(
      bridge.invoke('monitor.test', { ...values, monitor: monitorInput(form()), allow }),
      (result) => (last.value = { ...started, result }),
      (thrown) => (last.value = { ...started, error: asAppError(thrown) }),
    )
  }

  return { state: computed(() => (last.value?.of === JSON.stringify(form()) ? last.value : null)), test }
}
