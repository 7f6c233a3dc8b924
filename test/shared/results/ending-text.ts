import { notesOf } from '../../../src/shared/results/outcome.ts'

/** The headline of a summary, followed by its warnings and remarks. */
export const endingText = (summary) => [summary.reason, ...notesOf(summary).map(({ text }) => text)].join(' ')
