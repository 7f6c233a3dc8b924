import { msg } from '../../messages/en/common.ts'
import type { Message } from '../../messages/message.ts'
import { defined } from '../../records.ts'
import type { TaskSpec } from '../task.ts'
import { SCALE_TAG, scaleOf } from './scaled-load.ts'

export const PROFILES = ['smoke', 'stress', 'spike', 'soak'] as const
export type ProfileName = (typeof PROFILES)[number]

/** How the load of a run is derived from that of its task. Without any field, it is the task's own load. */
export interface LoadVariant {
  /** The kind of test. */
  profile?: ProfileName | undefined
  /** The factor for all users and rates. */
  scale?: number | undefined
  /** The length of the profile, such as `30m`. */
  duration?: string | undefined
}

const PROFILE_TAG = 'load_profile'
const DURATION_TAG = 'load_duration'

/** The variant with which a task was started. */
export function variantOf({ tags }: Pick<TaskSpec, 'tags'>): LoadVariant {
  const [profile, scale] = [PROFILES.find((name) => name === tags[PROFILE_TAG]), scaleOf({ tags })]
  const duration = profile && tags[DURATION_TAG]
  return defined<LoadVariant>({ profile, scale: scale === 1 ? undefined : scale, duration })
}

/** Records a variant in tags, in place of an earlier one. */
export function tagsWith(tags: TaskSpec['tags'], { profile, scale = 1, duration }: LoadVariant): TaskSpec['tags'] {
  const factor = scale === 1 ? undefined : String(scale)
  return defined<TaskSpec['tags']>({ ...tags, [PROFILE_TAG]: profile, [SCALE_TAG]: factor, [DURATION_TAG]: duration })
}

/** Whether two runs share a baseline and a trend. As for all runs, the length does not matter. */
export function isSameVariant(one: LoadVariant, other: LoadVariant): boolean {
  return one.profile === other.profile && (one.scale ?? 1) === (other.scale ?? 1)
}

export function isOwnLoad(variant: LoadVariant): boolean {
  return isSameVariant(variant, {})
}

/** For example `Stress test, load × 2`. */
export function variantName({ profile, scale = 1 }: LoadVariant): Message {
  if (profile === undefined) return scale === 1 ? msg('variant.own') : msg('variant.scaled', { scale })
  const name = msg(`variant.${profile}`)
  return scale === 1 ? name : msg('variant.both', { name, scale })
}
