// Both tools must give the values that the ordinary suite expects of modules, responses and blocking calls.
import assert from 'node:assert/strict'
import { basename, dirname, join } from 'node:path'
import { BLOCKING } from '../../main/script/like-k6/blocking.ts'
import { CONNECTIONS, seenDuring } from '../../main/script/like-k6/connections.ts'
import { MODULES } from '../../main/script/like-k6/modules.ts'
import { ENTRY, filesOf, type ScriptCase } from '../../main/script/like-k6/script-case.ts'
import { VALUES } from '../../main/script/like-k6/values.ts'
import { runIn, STAMPEDE, writeFiles, type Case, type Cases } from '../programs.ts'
import { k6Run, requireK6 } from './tools.ts'

/** @param refusal what both tools must print instead of running the script. */
function inBothTools(one: ScriptCase, refusal?: RegExp): Case {
  return async (folder) => {
    if (one.since !== undefined) requireK6(one.since)
    writeFiles(folder, filesOf(one))
    for (const tool of [k6Run(), STAMPEDE]) {
      let said = ''
      const seen = await seenDuring(async (servers) => {
        const variables = { ...servers, K6_AUTO_EXTENSION_RESOLUTION: 'false' }
        const { code, output } = await runIn(join(folder, dirname(ENTRY)), [...tool, '-q', basename(ENTRY)], variables)
        said = `${basename(tool[0])} ended with ${code}:\n${output}`
        assert(refusal ? code !== 0 && refusal.test(output) : code === 0, said)
      })
      assert.equal(seen.join(), one.seen, `The script saw "${seen.join()}". ${said}`)
    }
    return refusal ? 'refused' : `${one.seen.split(' ').length} values`
  }
}

const files = {
  'a.js': 'export const API = 1',
  'b.js': 'export const API = 2',
  'all.js': `export * from './a.js'; export * from './b.js'`,
}
const refused = (init: string, name: RegExp): Case => inBothTools({ files, init, body: 'see(value)', seen: '' }, name)

export const cases: Cases = {
  ...Object.fromEntries(
    Object.entries({ ...MODULES, ...VALUES, ...BLOCKING, ...CONNECTIONS }).map(([name, one]) => [
      name,
      inBothTools(one),
    ]),
  ),
  'a missing export': refused(`import { APi as value } from '../a.js'`, /APi/),
  'a missing default export': refused(`import value from '../a.js'`, /default/),
  'an ambiguous export': refused(`import { API as value } from '../all.js'`, /API/),
}
