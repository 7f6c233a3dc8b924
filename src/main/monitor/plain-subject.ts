import { hash } from 'node:crypto'

const LONGEST_SUBJECT = 120

/** Subjects are stored and shown. A hash keeps those apart that differ only in what is cut off. */
export function plainSubject(subject: string): string {
  const end = subject.length > LONGEST_SUBJECT ? `…${hash('sha256', subject).slice(0, 6)}` : ''
  return subject.slice(0, LONGEST_SUBJECT).replace(/\p{C}/gu, ' ') + end
}
