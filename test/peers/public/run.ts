// `npm run test:public -- FOLDER`: runs other people's plans and collections with their own tool and with Stampede, and
// compares the requests and the verdict. The files stay outside of the project.
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { countOf } from '../../../bench/options.ts'
import { jmeterHome } from '../jmeter/jmeter.ts'
import { Skipped } from '../programs.ts'
import { compareAll, type Job } from './compare.ts'
import { assertCanIsolate, runIsolated } from './network.ts'
import { filesIn, TOOLS, type PublicFile, type ToolName } from './tools.ts'

const HELP = `npm run test:public -- FOLDER [NAME …] [flags]
Runs each JMeter plan, Postman or Bruno collection, .http file and Artillery script in FOLDER with its own tool and with
Stampede. A NAME is any part of a path. Every host leads to one recording server, in a network without a way out.
  --iterations N  of one user for each collection or thread group (default: 2)
  --as-written    plans and Artillery scripts keep their load; requests are compared in any order
  --all-headers   all but the manual's exceptions; otherwise only Authorization, Cookie, Content-Type and X-…
  --env NAME=V    a variable of the machine, for both tools; repeatable
  --site FILE     a module whose default export gives the answers, like shop() in test/peers/shop.ts
JMETER_HOME names an installation of JMeter; without it, plans are skipped.
A collection runs with its first environment. An Artillery script that is scaled down keeps only its first scenario.`

function variableOf(text: string): [name: string, value: string] {
  const [, name, value = ''] = /^([^=]+)=(.*)$/s.exec(text) ?? []
  if (name === undefined) throw new Error(`--env must be NAME=VALUE, not "${text}".`)
  return [name, value]
}

/** Installs a tool, or says which files are skipped without it. */
function isInstalled(tool: ToolName, files: PublicFile[]): boolean {
  try {
    TOOLS[tool].install()
    return true
  } catch (error) {
    if (!(error instanceof Skipped)) throw error
    for (const { path } of files) console.log(`- ${path}: skipped`)
    console.log(`${files.length} skipped: ${error.message}`)
    return false
  }
}

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      iterations: { type: 'string' },
      'as-written': { type: 'boolean', default: false },
      'all-headers': { type: 'boolean', default: false },
      env: { type: 'string', multiple: true, default: [] },
      site: { type: 'string' },
      // This program starts itself with it, inside the isolation.
      job: { type: 'string' },
      help: { type: 'boolean', short: 'h' },
    },
  })
  if (values.help === true) {
    console.log(HELP)
    return 0
  }
  if (values.job !== undefined) return (await compareAll(JSON.parse(readFileSync(values.job, 'utf8')))) ? 0 : 1
  const given = (path: string): string => resolve(process.env['INIT_CWD'] ?? '.', path)
  const [source, ...names] = positionals
  if (source === undefined || !statSync(given(source), { throwIfNoEntry: false })?.isDirectory())
    throw new Error(source === undefined ? `Name a folder.\n${HELP}` : `There is no folder ${given(source)}.`)
  const site = values.site === undefined ? null : given(values.site)
  if (site !== null && !existsSync(site)) throw new Error(`There is no file ${site}.`)
  const iterations = countOf('iterations', values.iterations) ?? 2
  const variables = Object.fromEntries(values.env.map(variableOf))
  assertCanIsolate()
  const folder = realpathSync(given(source))
  const found = filesIn(folder).filter(({ path }) => names.length === 0 || names.some((name) => path.includes(name)))
  if (found.length === 0)
    throw new Error(`${folder} has no ${names.length > 0 ? 'such ' : ''}plan, collection or script.`)
  const files = [...Map.groupBy(found, ({ tool }) => tool)].flatMap(([tool, own]) =>
    isInstalled(tool, own) ? own : [],
  )
  if (files.length === 0) return 1
  if (files.some(({ tool }) => tool === 'JMeter')) variables['JMETER_HOME'] = jmeterHome()

  const work = mkdtempSync(join(tmpdir(), 'stampede-public-'))
  const settings = { iterations, asWritten: values['as-written'], withAllHeaders: values['all-headers'], site }
  const job: Job = { folder, files, work, ...settings }
  writeFileSync(join(work, 'job.json'), JSON.stringify(job))
  const code = await runIsolated(work, folder, [process.execPath, import.meta.filename, '--job', 'job.json'], variables)
  for (const name of readdirSync(work)) if (name !== 'logs') rmSync(join(work, name), { recursive: true, force: true })
  return code
}

try {
  process.exit(await main())
} catch (error) {
  console.error((error as Error).message)
  process.exit(2)
}
