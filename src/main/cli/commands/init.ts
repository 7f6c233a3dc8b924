import { existsSync, readFileSync } from 'node:fs'
import { dirname, extname, join } from 'node:path'
import { AppError } from '../../../shared/errors.ts'
import { EXAMPLES, filesOfExample, type Example } from '../../../shared/examples.ts'
import { quoteForAnyShell } from '../../../shared/shell-command.ts'
import { didYouMean } from '../../../shared/suggest.ts'
import { EXIT } from '../output/exit-codes.ts'
import { writeNewFile, writeTaskFile } from './task-files.ts'

export interface InitFlags {
  /** True without a name. */
  example?: string | true
}

/** `stampede init`: writes a commented task file or an example. Never overwrites a file. */
export async function init(file: string | undefined, { example }: InitFlags = {}): Promise<number> {
  if (example === true) listExamples()
  else if (example === undefined) await writeTemplate(file ?? 'task.yaml')
  else await writeExample(exampleNamed(example), file)
  return EXIT.passed
}

function listExamples(): void {
  const lines = EXAMPLES.map(({ name, title }) => `  ${name.padEnd(18)}${title.en}\n`)
  process.stdout.write(`Write one of these with stampede init --example NAME:\n${lines.join('')}`)
}

function exampleNamed(wanted: string): Example {
  const example = EXAMPLES.find(({ name, files }) => [name, files[0]].includes(wanted.toLowerCase()))
  if (example !== undefined) return example
  throw new AppError('bad-input', `There is no example "${wanted}".`, {
    hint: didYouMean(
      wanted,
      EXAMPLES.map(({ name }) => name),
    ),
  })
}

async function writeExample(example: Example, file: string = example.files[0]): Promise<void> {
  const [main, ...data] = filesOfExample(example)
  const isScript = main!.name.endsWith('.js')
  const otherName = `Choose another name, e.g. stampede init other${extname(main!.name)} --example ${example.name}`
  if (!(isScript ? /\.(?:m?js|ts)$/i : /\.ya?ml$/i).test(file))
    throw new AppError('bad-input', `The name of this example must end with ${extname(main!.name)}.`, {
      hint: otherName,
    })
  const missing = data
    .map(({ name, text }) => ({ path: join(dirname(file), name), text }))
    .filter(({ path, text }) => !existsSync(path) || readFileSync(path, 'utf8') !== text)
  const otherFolder = 'Write the example into an empty folder.'
  const taken = missing.find(({ path }) => existsSync(path))
  if (taken !== undefined)
    throw new AppError('bad-input', `${taken.path} already exists, so nothing was written.`, { hint: otherFolder })
  await (isScript ? writeNewFile : writeTaskFile)(file, main!.text, otherName)
  for (const { path, text } of missing) await writeNewFile(path, text, otherFolder)
  process.stdout
    .write(`Wrote ${[file, ...missing.map(({ path }) => path)].join(' and ')}. Start its target in another terminal:
  stampede demo-server
Then run:
  stampede run ${quoteForAnyShell(file)}
`)
}

async function writeTemplate(file: string): Promise<void> {
  await writeTaskFile(file, TEMPLATE, 'Choose another name, e.g. stampede init other.yaml')
  process.stdout.write(`Wrote ${file}. Set the URL in it, then run:\n  stampede run ${quoteForAnyShell(file)}\n`)
  process.stdout.write('For ready-made tests, such as login or spike: stampede init --example\n')
}

const TEMPLATE = `# A Stampede task. Run it:  stampede run task.yaml
schema: stampede.task/1
name: my-first-task

load:
  rate: 100/s            # or 600/h: iterations, held exactly (open model)
  duration: 30s
  # ramp: 5s             # rise linearly to the rate at the start
  # warmup: 5s           # runs first, not counted in the result
  # arrivals: poisson    # spacing of arrivals; default: uniform
  # stages:              # instead of rate and duration
  #   - { duration: 10s, target: 500 }
  #   - { duration: 1m, target: 500 }    # or users: 50, for virtual users
  # users: 50            # instead of rate: 50 virtual users (closed model)

request:
  method: GET
  url: http://127.0.0.1:8080/
  headers:
    accept: application/json
  # body: '{"user": 1}'

checks:
  - status == 200
  # - body contains "ok"
  # - duration < 500ms

thresholds:              # what makes the run pass; exit code 99 otherwise
  - p99 < 200ms
  - errors < 1%

transport:
  timeout: 10s
  keepAlive: true
`
