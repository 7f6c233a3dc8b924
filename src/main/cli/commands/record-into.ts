import { writeFile } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { createInterface } from 'node:readline/promises'
import { AppError } from '../../../shared/errors.ts'
import { ACCOUNTS_FILE, withDataFiles } from '../../../shared/imports/data-files.ts'
import { isSame } from '../../../shared/plain-input.ts'
import { defined } from '../../../shared/records.ts'
import { quoteForAnyShell } from '../../../shared/shell-command.ts'
import { requireTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import type { DataSpec, TaskSpec } from '../../../shared/task/task.ts'
import { mergeRecording, transactionChanges } from '../../../shared/task/upkeep/merge-recording.ts'
import {
  TRANSACTION_CHOICES,
  type Destination,
  type MergeNote,
  type TransactionChange,
  type TransactionChoice,
  type TransactionChoices,
} from '../../../shared/task/upkeep/merge-types.ts'
import { openSingleFile, type SingleFile } from '../../project/single-file.ts'
import type { RecordedTask } from '../../record/recorded-task.ts'
import { unreadableFileReason } from '../../task-files/sources/named-files.ts'
import { pad } from '../output/terminal.ts'

/** `--into`: puts a recording into an existing task file. */

export interface IntoFlags {
  into?: string
  scenario?: string
  addScenario?: string
  after?: string
  choose?: string[]
  /** Another file for the result. */
  output?: string
}

type Flags = IntoFlags & { into: string }

/** Writes a data file under a free name in the folder, and returns that name. */
type WriteData = (content: string, folder: string) => Promise<string | null>

const OUTCOMES: Record<TransactionChoice, string> = {
  new: 'taken from the recording',
  recorded: 'taken from the recording, with its values',
  old: 'kept as it was',
  remove: 'not in the task',
}

/** Tries the flags on a sample, so that no visit is recorded in vain. Throws AppError `bad-input`. */
export async function requireDestination(flags: Flags): Promise<void> {
  if (flags.output !== undefined && dirname(resolve(flags.output)) !== dirname(resolve(flags.into)))
    throw new AppError('bad-input', `${flags.output} must be in the folder of ${flags.into}.`, {
      hint: 'The task names its other files by their paths from there.',
    })
  givenChoices(flags)
  const { spec, parse } = await openSingleFile(flags.into)
  const steps = [{ name: '(a step)', request: { url: 'http://localhost/' } }]
  mergeRecording(spec, requireTaskSpec({ load: { rate: 1, duration: '30s' }, steps }), destinationOf(flags), { parse })
}

export async function recordInto(recording: RecordedTask, flags: Flags, writeData: WriteData): Promise<void> {
  // The file may have been edited during the visit.
  const file = await openSingleFile(flags.into)
  const { data, responses } = recording
  const recorded = data === null ? recording.spec : withDataFiles(recording.spec, [{ name: ACCOUNTS_FILE, text: data }])
  let destination = destinationOf(flags)
  if (destination.as === 'version') {
    const changes = transactionChanges(file.spec, recorded, destination.scenario, responses)
    destination = { ...destination, choices: await chosen(changes, flags) }
  }
  const { task, notes } = mergeRecording(file.spec, recorded, destination, { responses, parse: file.parse })
  if (flags.output === undefined && isSame(task, file.spec))
    return print([...notes.map(lineOf), `${flags.into} stays as it is.`].join('\n'))
  const names = await save(file, task, flags, writeData)
  for (const note of notes)
    print(lineOf({ ...note, text: note.text.replace(/[\w-]+\.csv/, (one) => names.get(one) ?? one) }))
  const written = flags.output ?? flags.into
  print(`Wrote ${written}. Try it: stampede try ${quoteForAnyShell(written)}`)
}

function destinationOf({ scenario, addScenario, after }: IntoFlags): Destination {
  if (addScenario !== undefined) return { as: 'scenario', name: addScenario, ...(scenario && { firstName: scenario }) }
  const within = scenario === undefined ? {} : { scenario }
  if (after === undefined) return { as: 'version', ...within }
  return { as: 'steps', ...within, ...(after !== 'end' && { after: after === 'start' ? null : after }) }
}

function givenChoices({ choose = [] }: IntoFlags): Map<string, TransactionChoice> {
  const entries = choose.map((text) => {
    const at = text.lastIndexOf('=')
    const choice = TRANSACTION_CHOICES.find((one) => one === text.slice(at + 1).trim())
    if (at > 0 && choice !== undefined) return [text.slice(0, at).trim(), choice] as const
    throw new AppError('bad-input', `--choose takes a transaction and a choice, not "${text}".`, {
      hint: `Example: --choose "Save=old". The choices are ${TRANSACTION_CHOICES.join(', ')}.`,
    })
  })
  return new Map(entries)
}

/** Prints the differences. In a terminal, it asks about each one for which no choice was given. */
async function chosen(changes: readonly TransactionChange[], flags: Flags): Promise<TransactionChoices> {
  const given = givenChoices(flags)
  const unknown = [...given.keys()].find((name) => !changes.some(({ id }) => id === name))
  if (unknown !== undefined)
    throw new AppError('bad-input', `--choose: there is no transaction "${unknown}". ${flags.into} stays as it is.`, {
      hint: `Choose among: ${changes.map(({ id }) => id).join(', ')}.`,
    })
  const mayAsk = process.stdin.isTTY && process.stderr.isTTY
  const choices: [string, TransactionChoice][] = []
  print(`Compared with ${flags.into}:`)
  for (const change of changes) {
    const { id, state, details, otherValues } = change
    print(`  ${pad(state, 8)} ${id}`)
    for (const note of [...details, ...otherValues]) print(`             ${lineOf(note)}`)
    const isOpen = state !== 'same' || otherValues.length > 0
    const wanted = given.get(id) ?? (mayAsk && isOpen ? await asked(change) : change.choice)
    const choice = offered(change, wanted)
    if (isOpen || choice === 'remove') print(`             → ${choice}: ${OUTCOMES[choice]}`)
    choices.push([id, choice])
  }
  return Object.fromEntries(choices)
}

/** A flag is written before the state is known, so each choice has a meaning in each state. */
function offered({ state, choices }: TransactionChange, wanted: TransactionChoice): TransactionChoice {
  if (choices.includes(wanted)) return wanted
  if (state === 'same') return 'old'
  return state === 'gone' || wanted === 'old' ? 'remove' : 'new'
}

async function asked({ choices, choice }: TransactionChange): Promise<TransactionChoice> {
  using terminal = createInterface({ input: process.stdin, output: process.stderr })
  try {
    for (;;) {
      const answer = (await terminal.question(`             ${choices.join(', ')}? [${choice}] `)).trim()
      const [found, other] = answer === '' ? [choice] : choices.filter((one) => one.startsWith(answer))
      if (found !== undefined && other === undefined) return found
    }
  } catch (cause) {
    throw new AppError('bad-input', 'No choice was made, so the task stays as it is.', { cause })
  }
}

/** Returns the names under which new data files were written. */
async function save(
  file: SingleFile,
  task: TaskSpec,
  flags: Flags,
  writeData: WriteData,
): Promise<Map<string, string>> {
  const names = new Map<string, string>()
  const data = { ...task.data }
  for (const [name, { csv, content, mode, reuse, secret }] of Object.entries(data)) {
    if (Object.hasOwn(file.spec.data ?? {}, name)) continue
    names.set(csv!, (await writeData(content!, dirname(flags.into)))!)
    data[name] = defined<DataSpec>({ csv: names.get(csv!), mode, reuse, secret })
  }
  const content = await file.contentFor(names.size === 0 ? task : { ...task, data })
  const path = flags.output ?? flags.into
  await writeFile(path, content, { flag: flags.output === undefined ? 'w' : 'wx' }).catch((cause: unknown) => {
    throw new AppError('bad-input', `Cannot write ${path}: ${unreadableFileReason(cause)}.`, { cause })
  })
  return names
}

function lineOf({ text, isWarning }: MergeNote): string {
  return isWarning ? `WARNING: ${text}` : text
}

function print(line: string): void {
  process.stderr.write(`${line}\n`)
}
