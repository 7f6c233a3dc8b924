import { cpSync, readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { ScenarioSummary, SummaryWithoutPoints } from '../../src/shared/results/summary.ts'

const COMMITS = ['00ce4e2', 'c9ef0b4', 'f02daeb', '51327f2', '7dbc405', '3575751'] as const

type Release = (typeof COMMITS)[number]

/** Files of a released version: stores, results and task files. */
export interface Samples {
  release: Release
  /** Names of the printed results. */
  summaries: string[]
  sample: (name: string) => string
  sampleJson: <T>(name: string) => T
  /** Copies a sample that would change when it is opened. */
  copySample: (name: string, to: string) => void
}

export function samplesOf(release: Release): Samples {
  const sample = (name: string): string => fileURLToPath(new URL(`./${release}/${name}`, import.meta.url))
  return {
    release,
    summaries: readdirSync(sample('')).filter((name) => name.endsWith('.summary.json')),
    sample,
    sampleJson: <T>(name: string) => parseWritten<T>(readFileSync(sample(name), 'utf8')),
    copySample: (name, to) => cpSync(sample(name), to),
  }
}

/**
 * What a written result must still contain when it is read. Results of 0.1.0 get a rate of requests in place of theirs,
 * which could count iterations.
 */
export function keptOf<T extends SummaryWithoutPoints | ScenarioSummary>(written: T): T {
  if (written.unanswered !== undefined) return written
  const { perSecond: _, ...requests } = written.requests
  return { ...written, requests, ...('scenarios' in written && { scenarios: written.scenarios.map(keptOf) }) }
}

/** Parses what a release has stored. Lists write the placeholder for the large parts of a task anew. */
export function parseWritten<T>(text: string): T {
  return JSON.parse(
    text.replaceAll('(stored apart; a newer version of Stampede can run this task)', '(stored apart)'),
  ) as T
}

export const RELEASES: Samples[] = COMMITS.map(samplesOf)
