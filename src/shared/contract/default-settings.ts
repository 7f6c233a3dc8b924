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

/** The highest value of each setting that is a count, and the length of texts. */
export const MOST = {
  maxInFlight: 10_000_000,
  threads: MAX_THREADS,
  runs: 100_000,
  days: 3650,
  megabytes: 10_000_000,
  priority: 100,
  username: 128,
  password: 1024,
} as const

/** The lowest limit for the duration of runs. */
export const MIN_DURATION_MS = 1000
