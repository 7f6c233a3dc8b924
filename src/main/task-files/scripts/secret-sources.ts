import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/store.ts'
import { DEFAULT_SOURCE, secretName } from '../../../shared/task/secret-sources.ts'
import { readBytes } from '../sources/named-files.ts'
import { savedText } from '../sources/task-source.ts'

type Pair = [key: string, value: string]

/**
 * Reads the sources of `--secret-source`, such as `file=secrets.txt` or `mock=name=test,default,token=abc`, into
 * variables of a script. Throws AppError `bad-input`, which never repeats a value.
 */
export async function readSecretSources(sources: readonly string[]): Promise<Record<string, string>> {
  const env: Record<string, string> = {}
  const taken = new Set<string>()
  for (const source of sources) {
    const [type, settings] = pairOf(source)
    const parts = settings.split(',').filter(Boolean)
    const names = new Set(parts.filter((part) => part.startsWith('name=')).map((part) => pairOf(part)[1]))
    if (sources.length === 1 || parts.includes('default') || names.size === 0) names.add(DEFAULT_SOURCE)
    const secrets = await secretsOf(
      type,
      parts.filter((part) => !/^(name=|default$)/.test(part)),
    )
    for (const name of names) {
      if (taken.has(name)) throw new AppError('bad-input', msg('secretSource.twice', { name }))
      taken.add(name)
      for (const [key, value] of secrets) env[secretName(name, key)] = value
    }
  }
  return env
}

async function secretsOf(type: string, settings: readonly string[]): Promise<Pair[]> {
  if (type === 'mock' && settings.every((part) => part.includes('='))) return settings.map(pairOf)
  if (type !== 'file' || settings.length !== 1) throw new AppError('bad-input', msg('secretSource.invalid'))
  const path = settings[0]!.replace(/^filename=/, '')
  const lines = savedText(await readBytes(path, '--secret-source'), path, []).split(/\r?\n/)
  return lines.flatMap((text, i) => {
    if (text.includes('=')) return [pairOf(text)]
    if (text.trim() === '') return []
    throw new AppError('bad-input', msg('secretSource.line', { line: i + 1, path }))
  })
}

function pairOf(text: string): Pair {
  const [key = '', ...rest] = text.split('=')
  return [key, rest.join('=')]
}
