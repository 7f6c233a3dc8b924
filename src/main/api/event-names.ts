import type { EventName } from '../../shared/contract/contract.ts'

const names = {
  'task:changed': true,
  'environment:changed': true,
  'settings:changed': true,
  'run:changed': true,
  'run:noted': true,
  'run:point': true,
  'node:changed': true,
  'cluster:changed': true,
  notice: true,
  'capacity:changed': true,
  'record:changed': true,
} satisfies Record<EventName, true>

/** All events that must be forwarded to clients. A missing name is a type error. */
export const EVENT_NAMES = Object.keys(names) as readonly EventName[]
