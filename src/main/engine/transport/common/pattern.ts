import { msg } from '../../../../shared/messages/en/lanes.ts'
import { createRequire } from 'node:module'
import type { RE2JS } from 're2js'
import { AppError, problem } from '../../../../shared/errors.ts'
import type * as Re2 from './re2.ts'

/** A regular expression of a user, matched in linear time (RE2), so that it cannot stall the generator. */
export interface Pattern {
  /** True when the expression matches anywhere in the text. @param isCut the text is only a beginning. */
  test(text: string, isCut?: boolean): boolean
}

/** Throws AppError `bad-input`. @param path of the field that holds the expression. */
export function compilePattern(source: string, path: string): Pattern {
  const compiled = compiledOf(source, path)
  const needsEnd = dependsOnEnd(source)
  return {
    test(text, isCut = false) {
      const matcher = compiled.matcher(text)
      return matcher.find() && !(isCut && needsEnd && matcher.end() === text.length)
    },
  }
}

/** Whether an expression may match only because the text ends: it has `$`, `\z` or a word boundary. */
export function dependsOnEnd(source: string): boolean {
  return (source.match(/\\.|\$/g) ?? []).some((token) => /^(\$|\\[zbB])$/.test(token))
}

/**
 * Returns a function that finds the first `max` matches of an expression. A match yields its first group, or its whole
 * text if the expression has no group. Matches without the group are left out. Throws like {@link compilePattern}.
 */
export function compileFinder(source: string, path: string): (text: string, max: number) => string[] {
  const compiled = compiledOf(source, path)
  const group = Math.min(1, compiled.groupCount())
  return (text, max) => {
    const matcher = compiled.matcher(text)
    const found: string[] = []
    while (found.length < max && matcher.find()) {
      const match = matcher.group(group)
      if (match !== null) found.push(match)
    }
    return found
  }
}

/** Like {@link compileFinder}, but a match yields all its groups, by number and by name. `names` lists both. */
export function compileGroupFinder(
  source: string,
  path: string,
): { names: string[]; find(text: string, max: number): Map<string, string | null>[] } {
  const compiled = compiledOf(source, path)
  const numbers = Array.from({ length: compiled.groupCount() + 1 }, (_, i) => i)
  const groups = [...Object.entries(numbers), ...Object.entries<number>(compiled.namedGroups())]
  return {
    names: groups.map(([name]) => name),
    find(text, max) {
      const matcher = compiled.matcher(text)
      const found: Map<string, string | null>[] = []
      while (found.length < max && matcher.find())
        found.push(new Map(groups.map(([name, i]) => [name, matcher.group(i)])))
      return found
    },
  }
}

/** Loads RE2 at the first use, because few tasks have a regular expression. Throws if the expression is invalid. */
export function compileRe2(source: string, dotMatchesAll = false): RE2JS {
  return (createRequire(import.meta.url)('./re2.ts') as typeof Re2).compile(source, dotMatchesAll)
}

function compiledOf(source: string, path: string): RE2JS {
  try {
    return compileRe2(source)
  } catch (cause) {
    const message = msg('expression.unusable', {
      expression: JSON.stringify(source),
      reason: cause instanceof Error ? cause.message : String(cause),
    })
    throw new AppError('bad-input', message, {
      problems: [problem(path, message, msg('expression.noLookaround'))],
      cause,
    })
  }
}

export const INCOMPLETE = -1

/** Finds a delimiter, even one cut by the end of a read, and examines every byte once (Knuth, Morris and Pratt). */
export class DelimiterFinder {
  private readonly delimiter: Buffer
  /** For each length of a partial match: the length to fall back to when the next byte does not match. */
  private readonly fallback: number[]
  private matched = 0

  constructor(delimiter: Buffer) {
    this.delimiter = delimiter
    this.fallback = fallbackOf(delimiter)
  }

  start(): void {
    this.matched = 0
  }

  find(bytes: Uint8Array, start: number, end: number): number {
    const { delimiter, fallback } = this
    for (let at = start; at < end; at++) {
      while (this.matched > 0 && bytes[at] !== delimiter[this.matched]) this.matched = fallback[this.matched]!
      if (bytes[at] === delimiter[this.matched] && ++this.matched === delimiter.length) return at + 1
    }
    return INCOMPLETE
  }
}

function fallbackOf(delimiter: Buffer): number[] {
  const fallback = [0, 0]
  for (let length = 1, kept = 0; length < delimiter.length; length++) {
    while (kept > 0 && delimiter[length] !== delimiter[kept]) kept = fallback[kept]!
    if (delimiter[length] === delimiter[kept]) kept++
    fallback.push(kept)
  }
  return fallback
}
