import type { TransportSpec } from '../../src/shared/task/task.ts'

/** Selects the undici lane without a running proxy: the task has one, but requests to loopback are exempt from it. */
export const OVER_UNDICI = {
  proxy: 'http://127.0.0.1:1',
  noProxy: ['127.0.0.1', 'localhost'],
} satisfies Partial<TransportSpec>
