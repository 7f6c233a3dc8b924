// Exported collections with typical scripts, as they are and as saved imports.
import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Cases } from '../programs.ts'
import { sameAsNewman, type Comparison } from './compare.ts'

const FILES = join(import.meta.dirname, 'files')

const SPECIAL: Record<string, Comparison> = {
  'assert-each': { fails: true },
  'direct-assertion': { fails: true },
  'own-assertion': { fails: true },
  // The script sends three requests at once.
  'own-function': { isInOrder: false },
  wait: { check: ([first, second]) => assert(second.at - first.answeredAt >= 7990, 'There was no pause.') },
}

export const cases: Cases = Object.fromEntries(
  readdirSync(FILES).map((file) => {
    const name = file.replace('.postman.json', '')
    const text = readFileSync(join(FILES, file), 'utf8')
    return [
      name,
      sameAsNewman((base) => text.replaceAll('http://127.0.0.1:22080', base), { isSaved: true, ...SPECIAL[name] }),
    ]
  }),
)
