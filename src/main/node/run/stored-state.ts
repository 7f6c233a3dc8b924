import type { ShareAssignment, Stamp } from '../shares/assignments.ts'
import type { ActiveRunState, Part, ProfileChange } from './active-run-state.ts'

/**
 * The state of a run as it is stored for the next master, which can be of another release. A few fields have other
 * names there than in the code. The stored names must never change.
 */
export interface StoredState extends Omit<ActiveRunState, 'parts' | 'changes'> {
  readonly parts: readonly StoredPart[]
  readonly changes: readonly StoredChange[]
}

interface StoredPart extends Omit<Part, 'shareAssignments'> {
  readonly tenures: readonly StoredAssignment[]
}

interface StoredAssignment extends Omit<ShareAssignment, 'confirmedMs' | 'writtenIn'> {
  readonly sureMs: number | null
  readonly told: Stamp | null
}

interface StoredChange extends Omit<ProfileChange, 'writtenIn'> {
  readonly told: Stamp | null
}

export function toStored(state: ActiveRunState): StoredState {
  return {
    ...state,
    parts: state.parts.map(({ shareAssignments, ...part }) => ({
      ...part,
      tenures: shareAssignments.map(({ share, fromMs, confirmedMs, writtenIn }) => ({
        share,
        fromMs,
        sureMs: confirmedMs,
        told: writtenIn,
      })),
    })),
    changes: state.changes.map(({ writtenIn, ...change }) => ({ ...change, told: writtenIn })),
  }
}

export function fromStored(stored: StoredState): ActiveRunState {
  return {
    ...stored,
    parts: stored.parts.map(({ tenures, ...part }) => ({
      ...part,
      shareAssignments: tenures.map(({ share, fromMs, sureMs, told }) => ({
        share,
        fromMs,
        confirmedMs: sureMs,
        writtenIn: told,
      })),
    })),
    changes: stored.changes.map(({ told, ...change }) => ({ ...change, writtenIn: told })),
  }
}
