import { RE2JS } from 're2js'

/** The library is large, so only `compileRe2` in `pattern.ts` loads this file. */
export function compile(source: string, dotMatchesAll: boolean): RE2JS {
  return RE2JS.compile(source, dotMatchesAll ? RE2JS.DOTALL : 0)
}
