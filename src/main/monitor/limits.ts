import { TranslatableError } from '../../shared/errors.ts'

/** Limits for one read of a monitor. Sizes apply before and after decompression. */
export const MAX_MEGABYTES = 20
export const MAX_LINE_KILOBYTES = 64
/** Counts only the samples that are kept. */
export const MAX_SAMPLES = 20_000
/** Of the other series, this many that are not always 0 are watched, among the first twice as many. */
export const MAX_OTHER_SERIES = 5000
export const TIMEOUT_MS = 5000

/** A response exceeds a limit. The next one probably will too. */
export class TooLarge extends TranslatableError {}
