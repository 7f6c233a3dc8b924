import { WARNING_KINDS, type Outcome } from './ending.ts'

/** A section of the manual: the page below `docs/` without `.md`, and the anchor of its heading. */
export interface ManualLink {
  page: string
  anchor: string
}

/** Undefined for a kind that only results of other releases have. */
export function linkOfWarning(kind: string | undefined): ManualLink | undefined {
  return WARNING_KINDS.some((known) => known === kind) ? { page: 'reference/warnings', anchor: kind! } : undefined
}

/** For the endings that say nothing about the target yet. */
export const OUTCOME_LINKS: Partial<Record<Outcome, ManualLink>> = {
  'not-trustworthy': { page: 'guide/troubleshooting', anchor: 'not-trustworthy' },
  'could-not-run': { page: 'guide/troubleshooting', anchor: '' },
  'no-response': { page: 'guide/troubleshooting', anchor: 'requests-fail' },
}

/** Relative to the page of the screens. */
export function manualUrl({ page, anchor }: ManualLink = { page: 'index', anchor: '' }): string {
  return `manual/${page}.html${anchor && `#${anchor}`}`
}

/** The argument of `stampede docs`. Pages have different names, so their folder is left out. */
export function topicOf({ page, anchor }: ManualLink): string {
  return `${page.split('/').at(-1)}${anchor && `/${anchor}`}`
}
