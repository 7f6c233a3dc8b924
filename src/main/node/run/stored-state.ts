import type { ShareAssignment } from '../shares/assignments.ts'
import type { ActiveRunState, Participant, ProfileChange } from './active-run-state.ts'

/**
 * The state of a run as it is stored for the next master. That master can be of another release, so the stored names
 * must never change. The tables below list the fields whose name in the code differs from the stored one.
 */
export type StoredState = Renamed<
  Omit<ActiveRunState, 'participants' | 'changes'> & {
    participants: StoredParticipant[]
    changes: Renamed<ProfileChange, typeof CHANGE_NAMES>[]
  },
  typeof RUN_NAMES
>

type StoredParticipant = Renamed<
  Omit<Participant, 'shareAssignments'> & { shareAssignments: Renamed<ShareAssignment, typeof ASSIGNMENT_NAMES>[] },
  typeof PARTICIPANT_NAMES
>

const RUN_NAMES = {
  masterSinceMs: 'ledSinceMs',
  participants: 'parts',
  command: 'order',
  dividedAmong: 'sharers',
} as const

const PARTICIPANT_NAMES = {
  status: 'standing',
  shareAssignments: 'tenures',
  plannedShare: 'asked',
  invitedAt: 'askedAt',
  sentAhead: 'executed',
  countedSamples: 'taken',
  hasFinalSample: 'lastTaken',
} as const

const ASSIGNMENT_NAMES = { confirmedMs: 'sureMs', writtenIn: 'told' } as const

const CHANGE_NAMES = { writtenIn: 'told' } as const

export function toStored(state: ActiveRunState): StoredState {
  const participants = state.participants.map((participant) => {
    const shareAssignments = participant.shareAssignments.map((each) => renamed(each, ASSIGNMENT_NAMES))
    return renamed({ ...participant, shareAssignments }, PARTICIPANT_NAMES)
  })
  const changes = state.changes.map((change) => renamed(change, CHANGE_NAMES))
  return renamed({ ...state, participants, changes }, RUN_NAMES)
}

export function fromStored(stored: StoredState): ActiveRunState {
  const state = renamed(stored, reversed(RUN_NAMES))
  const participants = state.participants.map((storedParticipant) => {
    const participant = renamed(storedParticipant, reversed(PARTICIPANT_NAMES))
    const shareAssignments = participant.shareAssignments.map((each) => renamed(each, reversed(ASSIGNMENT_NAMES)))
    return { ...participant, shareAssignments }
  })
  return { ...state, participants, changes: state.changes.map((change) => renamed(change, reversed(CHANGE_NAMES))) }
}

type Names = Readonly<Record<string, string>>
type Renamed<T, N extends Names> = { [K in keyof T as K extends keyof N ? N[K] : K]: T[K] }
type Reversed<N extends Names> = { [K in keyof N & string as N[K]]: K }

/** A copy of the object in which the fields listed in `names` have their other name. */
function renamed<T extends object, N extends Names>(object: T, names: N): Renamed<T, N> {
  const copy: Record<string, unknown> = {}
  for (const key in object) copy[names[key] ?? key] = object[key]
  return copy as Renamed<T, N>
}

function reversed<N extends Names>(names: N): Reversed<N> {
  return Object.fromEntries(Object.entries(names).map(([name, stored]) => [stored, name])) as Reversed<N>
}
