import { TASK_SCHEMA } from '../../shared/task/task.ts'
import { POOLED_SHOP_PATH } from './pooled-shop.ts'

/** The task of `demo --bottleneck`, as in a task file. It ramps beyond what the pool of the shop allows. */
export function bottleneckTask(targetUrl: string, duration = '27s'): Record<string, unknown> {
  const { origin } = new URL(targetUrl)
  const step = (method: string, name: string): object => ({
    name,
    request: { method, url: `${origin}${POOLED_SHOP_PATH}${name}` },
  })
  return {
    schema: TASK_SCHEMA,
    name: 'demo-bottleneck',
    load: { rate: 145, ramp: duration, duration },
    steps: [step('GET', 'products'), step('GET', 'cart'), step('POST', 'checkout')],
    thresholds: ['errors<1%'],
    monitors: [{ name: 'shop', url: `${origin}/metrics` }],
    tracing: {},
  }
}
