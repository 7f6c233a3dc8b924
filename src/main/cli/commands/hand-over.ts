import type { TaskNeeds } from '../../../shared/contract/hand-over.ts'
import { quoteForAnyShell } from '../../../shared/shell-command.ts'
import { savedTask } from '../../../shared/task/running/saved-task.ts'
import type { Entries } from '../../app/single-run/open-app.ts'
import { environmentsNear } from '../../app/single-run/prepare-target.ts'
import { terminalLanguage } from '../../config/language.ts'
import { warningPrinter } from '../../config/print-warning.ts'
import { dataDirOf } from '../../config/sources.ts'
import { warningText } from '../../../shared/task/running/prepared-task.ts'
import { msg } from '../../../shared/messages/en/project.ts'
import { writtenTaskOf } from '../../project/file-of-task.ts'
import { copyFromBundle, secretFilesOf, withBundle, type Bundle } from '../../project/hand-over.ts'
import { readTask } from '../../task-files/read-task.ts'
import { findTask, withStore, type StoreFlags } from '../input/stored.ts'

export interface HandOverFlags extends StoreFlags {
  handOver?: string
  secretFiles?: string
}

/** `stampede task show` with `--hand-over` or `--secret-files`. */
export async function handOver(id: string, flags: HandOverFlags, entries: Entries): Promise<number> {
  const reading = { process: entries.process, dataDir: dataDirOf(flags.dataDir) }
  const stored = savedTask(await withStore(flags, (store) => findTask(store, id)))
  const written = await writtenTaskOf(stored, reading.dataDir)
  const found = await environmentsNear(written.file, flags)
  const { environment } = flags
  if (environment !== undefined) await found.resolve(environment)
  const environments = await found.all()
  const { origin, warnings = [] } = written
  warnings.map(warningText).forEach(warningPrinter())
  const { spec } = origin === undefined ? stored : await readTask(written, { ...reading, environments })
  const options = { ...reading, environment, environments, language: terminalLanguage(undefined) }
  await withBundle({ spec, origin }, options, (bundle) => writeBundle(bundle, flags))
  return 0
}

async function writeBundle(bundle: Bundle, { handOver: folder, secretFiles, json }: HandOverFlags): Promise<void> {
  const { files, needs } = bundle
  const secrets = secretFilesOf(bundle)
  const lines: string[] = []
  if (folder !== undefined) {
    await copyFromBundle(bundle, files, folder)
    lines.push(`Wrote ${quoteForAnyShell(folder)}: ${files.join(', ')}`, ...neededLines(needs))
    if (secrets.length > 0 && secretFiles === undefined)
      lines.push('To write the files with secrets too, use --secret-files FOLDER.')
    if (needs.plainSecrets.length > 0)
      warningPrinter()(msg('handOver.plainSecrets', { names: needs.plainSecrets.join(', ') }))
  }
  if (secretFiles !== undefined) {
    await copyFromBundle(bundle, secrets, secretFiles)
    lines.push(
      secrets.length === 0
        ? 'The task has no files with secrets.'
        : `Wrote ${quoteForAnyShell(secretFiles)}: ${secrets.join(', ')}. Pass them on separately, by a safe way.`,
    )
  }
  process.stdout.write(`${json === true ? JSON.stringify({ files, needs }) : lines.join('\n')}\n`)
}

function neededLines({ command, files, variables }: TaskNeeds): string[] {
  const needed = [
    ...files.map(
      ({ path, columns }) => `  the file ${path}${columns ? `, with the columns ${columns.join(', ')}` : ''}`,
    ),
    ...variables.map((name) => `  the environment variable ${name}`),
  ]
  return [`Run it there: ${command}`, ...(needed.length === 0 ? [] : ['Its receiver must supply:', ...needed])]
}
