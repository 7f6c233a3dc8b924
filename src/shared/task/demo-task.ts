import { TASK_SCHEMA, type TaskSpec } from './task.ts'

export const DEMO_NAME = 'demo'

/** The task offered on first start: a short, modest load with thresholds that the built-in demo target meets. */
export function demoSpec(url: string): TaskSpec {
  return {
    schema: TASK_SCHEMA,
    name: DEMO_NAME,
    load: { rate: 500, duration: '30s' },
    request: { method: 'GET', url, headers: {} },
    checks: [],
    thresholds: ['p99<100ms', 'errors<1%'],
    transport: { protocol: 'auto', timeout: '10s', keepAlive: true, insecure: false, follow: false },
    tags: {},
  }
}
