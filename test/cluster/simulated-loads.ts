import type { LoadSpec } from '../../src/shared/task/task.ts'

/**
 * The loads that a schedule can have. `rate`: a target rate; `poisson`: the same with random arrivals; `users`: virtual
 * users for a time; `iterations`: virtual users with a fixed number of iterations; `changing-users`: virtual users whose
 * number or factor is changed; `factor`: a target rate that is also changed by factors.
 */
export const LOADS = ['rate', 'poisson', 'users', 'iterations', 'changing-users', 'factor'] as const
export type LoadKind = (typeof LOADS)[number]

/** Duration of each iteration of a simulated virtual user. */
export const ITERATION_MS = 250
/** Iterations of one virtual user per second. */
export const PER_USER = 1000 / ITERATION_MS
/** How long a load with a fixed number of iterations takes. Long enough for the cluster to recover before it ends. */
export const COUNTED_SECONDS = 70

export function hasUsers(kind: LoadKind): boolean {
  return kind === 'users' || kind === 'iterations' || kind === 'changing-users'
}

/** Rounds the rate up to one that a whole number of virtual users produces. Target rates stay unchanged. */
export function possibleRate(kind: LoadKind, rate: number): number {
  return hasUsers(kind) ? Math.ceil(rate / PER_USER) * PER_USER : rate
}

/** A load that starts `rate` iterations per second. */
export function loadOf(kind: LoadKind, rate: number, durationMs: number): LoadSpec {
  const duration = `${durationMs / 1000}s`
  return {
    rate: { rate, duration },
    poisson: { rate, duration, arrivals: 'poisson' as const },
    users: { connections: rate / PER_USER, duration },
    'changing-users': { connections: rate / PER_USER, duration },
    factor: { rate, duration },
    iterations: { connections: rate / PER_USER, requests: rate * COUNTED_SECONDS },
  }[kind]
}
