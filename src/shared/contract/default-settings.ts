import type { Settings } from './contract.ts'

/** The settings of a new installation. The screens also show them until the stored ones have arrived. */
export const DEFAULT_SETTINGS: Settings = {
  theme: 'system',
  language: 'system',
  notifications: true,
  keepAwake: true,
  dismissedHints: [],
  allowedHosts: [],
  limits: { maxRate: null, maxDurationMs: null, maxInFlight: null, stopAtErrors: null, threads: null },
  retention: { runs: null, days: null, megabytes: 5000 },
  cluster: {
    mode: 'local',
    address: '',
    namespace: 'default',
    username: '',
    hasPassword: false,
    hasSecret: false,
    keptIn: 'file',
    nodeName: '',
    priority: 5,
    ca: '',
  },
}

/** The most engine threads that a user can ask for. */
export const MAX_THREADS = 256
