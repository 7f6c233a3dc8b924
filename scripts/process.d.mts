import type { SpawnOptions } from 'node:child_process'

export const root: string
export function say(sentence: string): void
/** Returns whether it has succeeded. */
export function npmCi(...flags: string[]): boolean
export function quietChild(
  command: string,
  args: readonly string[],
  options?: SpawnOptions,
): Promise<{ code: number; output: string }>
export function which(name: string): string | null
