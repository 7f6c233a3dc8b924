import { ofEach } from '../records.ts'

/** The template of a value that is drawn once per iteration, or of one that each virtual user draws once and keeps. */
export type DrawEntry = string | { value: string; once: 'user' }

export type DrawSpec = Record<string, DrawEntry>

export function drawTemplates(draw: DrawSpec = {}): Record<string, string> {
  return ofEach(draw, (entry) => (typeof entry === 'string' ? entry : entry.value))
}

export function mapDrawTemplates(draw: DrawSpec, change: (template: string, name: string) => string): DrawSpec {
  return ofEach(draw, (entry, name) =>
    typeof entry === 'string' ? change(entry, name) : { ...entry, value: change(entry.value, name) },
  )
}

/** The names of the values that each virtual user keeps. */
export function drawnPerUser(draw: DrawSpec = {}): string[] {
  return Object.keys(draw).filter((name) => typeof draw[name] !== 'string')
}
